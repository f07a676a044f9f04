/** The items of a setting that is a list. */
export function splitList(text: string): readonly string[] {
  return text === 'none' ? [] : text.split(',');
}

export function joinList(items: readonly string[]): string {
  return items.join(',') || 'none';
}
