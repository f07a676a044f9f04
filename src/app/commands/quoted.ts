const shownChars = 60;

/** Long values are shortened, because the text is for people. `--json` shows the whole value. */
export function quoted(text: string): string {
  const shown = escapeControls(JSON.stringify(text.slice(0, shownChars)));
  return text.length <= shownChars ? shown : `${shown}… (${text.length} characters)`;
}

/** Writes the characters that control a terminal, or the direction of text, as `\u001b`. JSON stays valid. */
export function escapeControls(text: string): string {
  return text.replace(
    /[\p{Cc}\u2028-\u202e\u2066-\u2069]/gu,
    (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
