export interface BinlogColumn {
  readonly name: string;
  /** As in CREATE TABLE; empty if it is not known. */
  readonly type: string;
  readonly charset: string;
}

/** mariadb-binlog prints a control character so, and leaves a backslash as it is. */
const escape = /\\x[01][\da-f]/g;
/** mysqlbinlog also escapes a backslash and a quote, in either of two ways. */
const mysqlEscape = /\\(?:x([\da-f]{2})|(.))/g;
const mysqlLetters: Readonly<Record<string, string>> = {
  0: '\0',
  b: '\b',
  n: '\n',
  r: '\r',
  t: '\t',
  Z: '\u001A',
};
const packedTypes = /^(?:uuid|inet|set\(|geom|point|linestring|polygon|multi|vector)|COMPRESSED\*\//;

/** The escapes that are ambiguous in a part of the log, because a value has these very characters. */
export function listLiteralEscapes(bytes: Buffer): ReadonlySet<string> {
  const found = new Set<string>();
  for (let at = 0; (at = bytes.indexOf('\\x', at)) !== -1; at += 1)
    found.add(bytes.toString('latin1', at, at + 4));
  return found;
}

/** Converts a value that the engine's tool has printed. Undefined if the text does not tell it for sure. */
export function readBinlogValue(
  text: string,
  column: BinlogColumn,
  literals: ReadonlySet<string> | null,
): string | null | undefined {
  const { type } = column;
  if (text === 'NULL') return null;
  if (packedTypes.test(type)) return undefined;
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
  const isUtf8 = /^(?:utf8|$)/.test(charset)
    ? !text.includes('\uFFFD')
    : !/^(?:utf|ucs|swe7)/.test(charset) && /^[ -~]*$/.test(text);
  if (!isUtf8 || text.match(escape)?.some((one) => literals?.has(one))) return undefined;
  const decode = (hex: string): string => String.fromCodePoint(Number.parseInt(hex, 16));
  const value =
    literals === null
      ? text.replaceAll(mysqlEscape, (_, hex: string | undefined, letter: string) =>
          hex === undefined ? (mysqlLetters[letter] ?? letter) : decode(hex),
        )
      : text.replaceAll(escape, (one) => decode(one.slice(2)));
  const padding = Number(/^binary\((\d+)/.exec(type)?.[1] ?? 0) - Buffer.byteLength(value);
  return value + '\0'.repeat(Math.max(0, padding));
}
