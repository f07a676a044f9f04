const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

/** Matches one argument: without quotes, or all of it in quotes. `\s` would match the second byte of à. */
const argumentPattern = /(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^ \t-\r"']+))(?:[ \t-\r]+|$)/suy;

/** Splits an inline command into words, as Redis does; null when the quotes are not balanced. */
export function splitInline(line: string): readonly string[] | null {
  const text = line.trimStart();
  const words: string[] = [];
  argumentPattern.lastIndex = 0;
  while (argumentPattern.lastIndex < text.length) {
    const match = argumentPattern.exec(text);
    if (match === null) return null;
    const [, double, single, bare] = match;
    words.push(bare ?? unquoteInline(double, single));
  }
  return words;
}

/** The bytes that Redis reads from the text between double quotes, or else from that between single ones. */
export function unquoteInline(double: string | undefined, single = ''): string {
  if (double === undefined) return single.replaceAll("\\'", "'");
  return double.replaceAll(/\\x([0-9a-fA-F]{2})|\\(.)/gsu, (_, hex: string | undefined, other: string) =>
    hex === undefined ? (escapes[other] ?? other) : String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
