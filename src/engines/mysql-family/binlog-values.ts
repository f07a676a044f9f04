/**
 * Converts a value from the text of mysqlbinlog or mariadb-binlog into the text that a SELECT would show. The tools do not
 * know the column's exact type. So they print 255 in a TINYINT UNSIGNED as `-1 (255)`, an ENUM as its number, and a
 * TIMESTAMP as seconds since 1970.
 * The result is undefined, shown as `?`, if the text cannot give the value: for SET, UUID, INET, spatial and compressed
 * columns, a FLOAT(M,D) of more than six digits, and invalid UTF-8.
 */

export interface BinlogColumn {
  readonly name: string;
  /** As in CREATE TABLE; empty if it is not known. */
  readonly type: string;
  readonly charset: string;
}

/** mariadb-binlog prints a control character as in `\x0a`, and leaves a backslash as it is. */
const mariaEscape = /\\x[01][\da-f]/g;
/** mysqlbinlog also quotes a backslash and a quote, in either of two ways. */
const mysqlEscape = /\\(?:x([\da-f]{2})|(.))/g;
const mysqlLetters: Readonly<Record<string, string>> = {
  0: '\0',
  b: '\b',
  n: '\n',
  r: '\r',
  t: '\t',
  Z: '\u001A',
};
const unreadableTypes = /^(?:uuid|inet|set\(|geom|point|linestring|polygon|multi|vector)|COMPRESSED\*\//;

/** The texts such as `\x0a` that values really contain. In the output of mariadb-binlog, they look like a control character. */
export function listLiteralEscapes(bytes: Buffer): ReadonlySet<string> {
  const found = new Set<string>();
  for (let at = bytes.indexOf('\\x'); at !== -1; at = bytes.indexOf('\\x', at + 1))
    found.add(bytes.toString('latin1', at, at + 4));
  return found;
}

/** `literals` is the result of `listLiteralEscapes` for MariaDB, and null for MySQL. */
export function readBinlogValue(
  text: string,
  column: BinlogColumn,
  literals: ReadonlySet<string> | null,
): string | null | undefined {
  const { type } = column;
  if (text === 'NULL') return null;
  if (unreadableTypes.test(type)) return undefined;
  if (text.startsWith("'")) return readQuoted(text.slice(1, -1), column, literals);
  // The log can have only the changes of a document.
  if (type === 'json') return undefined;

  const [signed, unsigned = signed] = text.split(/ \(|\)/);
  if (type.startsWith('enum(')) {
    const label = type.match(/'(?:[^']|'')*'/g)?.[Number(unsigned) - 1];
    // The type has escapes for some characters, and `?` for those of four bytes.
    return /[?\\]/.test(label ?? '?') ? undefined : label!.slice(1, -1).replaceAll("''", "'");
  }
  if (type.startsWith('float(')) {
    // The text has six digits, and the column can show more.
    const fixed = Number(text).toFixed(Number(/,(\d+)/.exec(type)![1]));
    return fixed.replaceAll(/^[-0.]+|\./g, '').length > 6 ? undefined : fixed;
  }
  if (type.startsWith('timestamp'))
    return text.replace(/^\d+/, (seconds) =>
      Number(text) === 0
        ? '0000-00-00 00:00:00'
        : new Date(1000 * Number(seconds)).toISOString().slice(0, 19).replace('T', ' '),
    );
  if (type.startsWith('double')) return String(Number(text));
  if (type.startsWith('year') && text === '1900') return '0000';
  // The log does not say whether a column has a sign, so the text has both readings.
  if (type === '') return text;
  return type.includes('unsigned') ? unsigned : signed;
}

function readQuoted(
  text: string,
  { type, charset }: BinlogColumn,
  literals: ReadonlySet<string> | null,
): string | undefined {
  if (type === 'date') return text.replaceAll(':', '-');

  // In other character sets, only printable ASCII is certain, and only if the set encodes it as ASCII does.
  const isReadable = /^(?:utf8|$)/.test(charset)
    ? !text.includes('\uFFFD')
    : !/^(?:utf|ucs|swe7)/.test(charset) && /^[ -~]*$/.test(text);
  const isAmbiguous = text.match(mariaEscape)?.some((match) => literals?.has(match));
  if (!isReadable || isAmbiguous) return undefined;

  const decode = (hex: string): string => String.fromCodePoint(Number.parseInt(hex, 16));
  const value =
    literals === null
      ? text.replaceAll(mysqlEscape, (_, hex: string | undefined, letter: string) =>
          hex === undefined ? (mysqlLetters[letter] ?? letter) : decode(hex),
        )
      : text.replaceAll(mariaEscape, (match) => decode(match.slice(2)));

  // The log leaves out the zero bytes that fill a BINARY(n).
  const padding = Number(/^binary\((\d+)/.exec(type)?.[1] ?? 0) - Buffer.byteLength(value);
  return value + '\0'.repeat(Math.max(0, padding));
}
