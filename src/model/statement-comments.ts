/** A token with a password has lost its end. */
const cut = String.raw`(?<=[:=]|password)…|$`;
const token = new RegExp(
  [
    String.raw`--.*?(?= {2}|$)`,
    String.raw`/\*(?:/\*.*?\*/|.)*?(?:\*/|${cut})`,
    String.raw`e'(?:\\.|''|.)*?(?:'(?!')|${cut})`,
    String.raw`(['"]|\$(?!\d)\w*\$).*?(?:\1|${cut})`,
    String.raw`[\w$]+`,
  ].join('|'),
  'gis',
);

/**
 * The different comments of an SQL statement, with their marks. They often name its caller. `text` is one line, in which
 * two spaces end a `--` comment.
 */
export function listStatementComments(text: string): readonly string[] {
  return [...new Set(text.match(token)?.filter((one) => /^(?:--|\/\*)/.test(one)))];
}
