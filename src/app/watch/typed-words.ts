/** Splits a line into words at blanks, except inside quotes. Null: a quote is not closed. */
export function splitTypedWords(text: string): readonly string[] | null {
  const words: string[] = [];
  const form = /\s*(?:((?:[^\s'"]|'[^']*'|"[^"]*")+))/gy;
  let at = 0;
  for (let found = form.exec(text); found !== null; found = form.exec(text)) {
    words.push(
      found[1]!.replaceAll(/'([^']*)'|"([^"]*)"/g, (_, one?: string, two?: string) => one ?? two ?? ''),
    );
    at = form.lastIndex;
  }
  return text.slice(at).trim() === '' ? words : null;
}
