/** What `--init` tells the user. After a warning, the loaded data may differ from the files; a note only says what was done. */
export interface InitMessage {
  readonly level: 'note' | 'warning';
  readonly text: string;
}

export function asNote(text: string): InitMessage {
  return { level: 'note', text };
}

export function asWarning(text: string): InitMessage {
  return { level: 'warning', text };
}
