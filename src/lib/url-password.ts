/**
 * Hides passwords in output. A text may quote a connection string whole, or after it was put in lower case, escaped or cut:
 *
 *     typed   postgres://app:Tulip42@127.0.0.1:5432/shop
 *     text    There is no engine "postgres://app:tulip42".
 *     shown   There is no engine "postgres://app:…".
 *
 * No pattern recognizes that cut URL. So `hidePasswords` first looks for the passwords of the strings that the caller knows,
 * and then for anything that has the syntax of a password.
 */
import { tryOr } from './try-or.ts';

export interface KnownPasswords {
  /** Texts that may be connection strings, such as the words of a command line. */
  readonly sources?: readonly string[];
  /** These are hidden wherever they stand, even if they are ordinary words. */
  readonly secrets?: readonly string[];
  /** Leaves other passwords as they are, and marks each gap with `…`. Otherwise a URL loses its password without a mark. */
  readonly onlyKnown?: boolean;
}

/** A password, and the few characters before and after it in its connection string. */
interface FoundPassword {
  readonly before: string;
  readonly password: string;
  readonly after: string;
  /** The connection string without its passwords. A password may also be the name of the user or the database. */
  readonly publicText: string;
}

/** A longer text is a value, and searching it would only delay the output. */
const longestSource = 16_384;
const contextLength = 4;

/** SQL Server puts a value with a semicolon in braces, and libpq one with a space in quotes. */
const quotedValue = String.raw`\{(?:[^}]|\}\})*\}|'(?:[^'\\]|\\.|'')*'|"(?:[^"]|"")*"`;
const passwordName = String.raw`\w*(?:password|pwd)`;

/** Each of these matches a password in a connection string, in which it may have any character. */
const passwordsInSource = [
  // People forget to encode a / or an @ in a password, so it ends at the last @ before the parameters. The other two forms
  // are for a password that looks like a parameter. In `:1433;user=me@corp`, the digits are a port.
  /(?<=^\w+:\/\/[^:/?[]*:)(?!\d+;.*(?:[Pp]assword|pwd|user)=)(?:(?:(?!\?\w+=).)*|[^/]*|(?!\d+[/?,]).*)(?=@)/gs,
  // For the clients of Redis and NATS, a login without a colon is a password.
  /(?<=^(?:redis|valkey|nats)s?:\/\/)[^:]+(?=@)/gi,
  new RegExp(`(?<=[?&]${passwordName}=)[^&]+`, 'gi'),
  new RegExp(`(?<=;\\s?${passwordName} ?= ?)(?! )(?:${quotedValue})?[^;]*`, 'gi'),
  /(?<=--password=).+/gs,
  // libpq separates its parameters by spaces. The assignments of SQL follow a keyword or a comma instead.
  new RegExp(`(?<=(?:^|"|=\\S*[^\\s,] )${passwordName} ?= ?)(?:${quotedValue}|\\S+)`, 'gi'),
];

/** JSON may escape the slashes. Digits before a delimiter are a port, and a text that was cut ends with `…`. */
const loginInText =
  /(:(?:\\?\/){2}[^\s:/?,'"[]{0,256}):(?!\/\/|\d+[/\\?,;'")<…])(?:(?!:\/\/|\?\w+=)[^\s@]){1,4096}?(?:(?:@[^\s@/?,;'"]*)*(?=@)|(?= ?…))/g;
const passwordAloneInText = /((?:redis|valkey)s?:\/\/)[^\s:/@'",]+@/gi;
const parameterInText = /([?&;]\w*(?:password|pwd)=)(?:\{(?:[^}\n]|\}\}){0,256}\}|[^\s&'"])+/gi;

/** The text without its passwords. All else stays as it is. */
export function hidePasswords(text: string, known: KnownPasswords = {}): string {
  const { sources = [], secrets = [], onlyKnown = false } = known;
  const found = sources.flatMap(findPasswords);

  // Whole passwords go first, so that the patterns for their parts see only what was cut.
  let shown = hideMatches(text, secrets.map(matchSpellings), 'g');
  shown = hideMatches(shown, found.map(matchWhole), 'gi');
  shown = hideMatches(shown, found.flatMap(matchParts), 'gi');
  if (onlyKnown) return shown;

  return shown
    .replaceAll(loginInText, '$1')
    .replaceAll(passwordAloneInText, '$1')
    .replaceAll(parameterInText, '$1…');
}

/** For a text that is itself a connection string. Its login keeps no mark, so a URL still works with PGPASSWORD. */
export function hideOwnPassword(source: string): string {
  const marked = hidePasswords(source, { sources: [source], onlyKnown: true });
  return marked.replaceAll(/:…(?=@)|(?<=:\/\/)…@/g, '');
}

/** The passwords of a connection string, or of a list of URLs, without their quotes or braces. */
export function findPasswords(source: string): readonly FoundPassword[] {
  if (source.length > longestSource) return [];
  return source.split(/(?<![\w"'])(?=\w+:\/\/)/).flatMap(findInOneUrl);
}

function findInOneUrl(url: string): readonly FoundPassword[] {
  const publicText = passwordsInSource.reduce((rest, pattern) => rest.replaceAll(pattern, '…'), url);
  const found: FoundPassword[] = [];
  for (const { 0: value, index } of passwordsInSource.flatMap((pattern) => [...url.matchAll(pattern)])) {
    const isQuoted = /[= ]/.test(url[index - 1]!) && /^(?:\{.+\}|'.+'|".+")$/s.test(value);
    const quoteLength = isQuoted ? 1 : 0;
    const start = index + quoteLength;
    const end = index + value.length - quoteLength;
    const before = url.slice(0, start).slice(-contextLength);
    const after = url.slice(end, end + contextLength);
    if (start < end) found.push({ before, password: url.slice(start, end), after, publicText });
  }
  return found;
}

/** Whether a password could be an ordinary word or number of a text. Hiding each would garble it, and the gaps would tell. */
export function mayBeOrdinary(password: string): boolean {
  return /^(?:.{1,3}|[a-z]{1,15}|\d{1,5})$/i.test(password);
}

function hideMatches(text: string, patterns: readonly string[], flags: string): string {
  // One password can begin with another, so the longer pattern goes first.
  const longestFirst = [...new Set(patterns)].toSorted((a, b) => b.length - a.length);
  return patterns.length === 0 ? text : text.replaceAll(new RegExp(longestFirst.join('|'), flags), '…');
}

/** A pattern for the password as it was typed, and as a driver or JSON spells it. */
function matchSpellings(password: string): string {
  const decoded = tryOr(() => decodeURIComponent(password), password).replaceAll('}}', '}');
  const spellings = [password, decoded].flatMap((one) => [JSON.stringify(one).slice(1, -1), one]);
  return `(?:${[...new Set(spellings)].map((one) => RegExp.escape(one)).join('|')})`;
}

/** An ordinary or public word matches only where a password stands: in `app:test@`, or after `password: `. */
function matchWhole({ password, publicText }: FoundPassword): string {
  const spellings = matchSpellings(password);
  if (!mayBeOrdinary(password) && !publicText.includes(password)) return spellings;
  return String.raw`(?<=[:/])${spellings}(?=@)|(?<=(?:password|pwd)\W?\s{0,8}[=:]\s{0,8}\W?)${spellings}(?!\w)`;
}

/**
 * Patterns for what a cut leaves of a password. Its start and its end count only beside the same characters as in the
 * connection string. A word inside it counts anywhere, if it mixes letters and digits as no ordinary word does.
 */
function matchParts({ before, password, after, publicText }: FoundPassword): readonly string[] {
  // Quoting may have added backslashes.
  const anyOfIt = String.raw`[${RegExp.escape([...new Set(password)].join(''))}\\]{0,256}`;
  const words = password.match(/[a-z\d]+/gi) ?? [];
  const [start, end] = [password.slice(0, 2), password.slice(-2)].map((part) => RegExp.escape(part));

  const patterns = [`(?<=${RegExp.escape(before)})${start}${anyOfIt}(?![a-z\\d])`];
  if (words.length > 1 && after !== '')
    patterns.push(`(?<![a-z\\d])${anyOfIt}${end}(?=${RegExp.escape(after)})`);
  for (const word of words)
    if (/^(?=.*\d)(?=.*[a-z]).{6}/i.test(word) && !publicText.includes(word)) patterns.push(`\\b${word}\\b`);
  return patterns;
}

/** A copy of plain JSON in which `hide` has seen each text. */
export function hideInJson<T>(data: T, hide: (text: string) => string): T {
  if (typeof data === 'string') return hide(data) as T;
  if (typeof data !== 'object' || data === null) return data;
  if (Array.isArray(data)) return data.map((one: unknown) => hideInJson(one, hide)) as T;
  return Object.fromEntries(Object.entries(data).map(([key, one]) => [key, hideInJson(one, hide)])) as T;
}
