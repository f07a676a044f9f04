/* oxlint-disable no-control-regex -- these patterns exist to find control characters */

/** C0, DEL, C1, the separators of lines and paragraphs, and the characters that change the direction of text. */
export const controls = /[\u0000-\u001F\u007F-\u009F\u061C\u200E\u200F\u2028-\u202E\u2066-\u2069]/g;

export function hasControls(text: string): boolean {
  return text.search(controls) >= 0;
}

/** Writes control characters as `\u001b`, so the text stays on one line. A line of JSON keeps its meaning. */
export function escapeControls(text: string): string {
  return text.replace(controls, escapeOne);
}

/** Replaces all control characters except line feeds and tabs. */
export function escapeInLines(text: string, escape: (char: string) => string = escapeOne): string {
  return text.replace(controls, (char) => (char === '\n' || char === '\t' ? char : escape(char)));
}

function escapeOne(char: string): string {
  return `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

const quotedCharacters = 160;

/** The beginning of a program's text in backquotes, in a form that is safe on a terminal. */
export function quoteStart(text: string): string {
  const start = text.length > quotedCharacters ? `${text.slice(0, quotedCharacters).toWellFormed()}…` : text;
  return `\`${escapeControls(start)}\``;
}
