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
  /** Skips the search by syntax, which also removes the `:…` that a known password leaves in a URL. */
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
/** Enough to tell `://app:` in a URL from the `app:` of `npm run app:dev`. */
const beforePassword = /(?:\/\/[^/;?]*:|.{0,4})$/s;
const afterLength = 4;

/** SQL Server puts a value with a semicolon in braces, and libpq one with a space in quotes. */
const quotedValue = String.raw`\{(?:[^}]|\}\})*\}|'(?:[^'\\]|\\.|'')*'|"(?:[^"]|"")*"`;
const passwordName = String.raw`\w*(?:password|pwd)`;

/** People forget to encode a password in a URL. The first of these forms that an @ follows is taken for it. */
const loginPassword = [
  // `app:p/a@ss@host?a=b@c`: all up to the last @ before the parameters.
  String.raw`(?:(?!\?\w+=).)*`,
  // `app:p?a=ss@host/db`: it looks like a parameter, but stands before the path.
  '[^/]*',
  // `app:p/a?s=s@host`: it has a slash too, and does not begin as a port does.
  String.raw`(?!\d+[/?,]).*`,
].join('|');
/** In `host:1433;user=me@corp`, the digits are a port, and no password begins there. */
const portAndParameters = String.raw`\d+;.*(?:[Pp]assword|pwd|user)=`;
/** A parameter of libpq follows another one, or at most the name of a program. In SQL, a keyword or a comma is between. */
const libpqLeadIn = String.raw`^\s*(?:\w+\s+)?|"|=\s*(?:'[^']*'|[^\s',](?:\S*[^\s,])?)\s+`;

/** Each of these matches a password in a connection string, in which it may have any character. */
const passwordsInSource = [
  new RegExp(String.raw`(?<=^\w+://[^:/?[]*:)(?!${portAndParameters})(?:${loginPassword})(?=@)`, 'gs'),
  // For the clients of Redis and NATS, a login without a second part is a password.
  /(?<=^(?:redis|valkey|sentinel|nats)s?:\/\/)(?!default:)[^:]+(?=:?@)/gi,
  new RegExp(`(?<=[?&]${passwordName}=)[^&]+`, 'gi'),
  new RegExp(`(?<=;\\s?${passwordName} ?= ?)(?! )(?:${quotedValue})?[^;]*`, 'gi'),
  /(?<=--password=).+/gs,
  // libpq separates its parameters by spaces.
  new RegExp(String.raw`(?<=(?:${libpqLeadIn})${passwordName} ?= ?)(?:${quotedValue}|\S+)`, 'gi'),
];

/** The patterns for free text follow. JSON may escape the slashes. Digits before a delimiter are a port, and a text that was cut ends with `…`. */
const loginInText =
  /(:(?:\\?\/){2}[^\s:/?,'"[]{0,256}):(?!\/\/|\d+[/\\?,;'")<…])(?:(?!:\/\/|\?\w+=)[^\s@]){1,4096}?(?:(?:@[^\s@/?,;'"]*)*(?=@)|(?= ?…))/g;
const passwordAloneInText = /((?:redis|valkey)s?:\/\/)[^\s:/@'",]+@/gi;
const parameterInText = /([?&;]\w*(?:password|pwd)=)(?:\{(?:[^}\n]|\}\}){0,256}\}|[^\s&'"])+/gi;

/** The text without its passwords. All else stays as it is. */
export function hidePasswords(text: string, known: KnownPasswords = {}): string {
  const { sources = [], secrets = [], onlyKnown = false } = known;
  const found = sources.flatMap(findPasswords);

  // Whole passwords go first, so that the patterns for their parts see only what was cut.
  let shown = hideMatches(text, secrets.map(toSpellingsPattern), 'g');
  shown = hideMatches(shown, found.map(toWholePattern), 'gi');
  shown = hideMatches(shown, found.flatMap(toPartPatterns), 'gi');
  if (onlyKnown) return shown;

  return shown
    .replaceAll(loginInText, '$1')
    .replaceAll(passwordAloneInText, '$1')
    .replaceAll(parameterInText, '$1…');
}

/** For a text that is itself a connection string. Its login keeps no mark, so a URL still works with PGPASSWORD. */
export function withoutPassword(source: string): string {
  const marked = hidePasswords(source, { sources: [source], onlyKnown: true });
  return marked.replaceAll(/:…(?=@)|(?<=:\/\/)…@/g, '');
}

/** The passwords of a connection string, or of a list of URLs, without their quotes or braces. */
export function findPasswords(source: string): readonly FoundPassword[] {
  if (source.length > longestSource) return [];
  return source.split(/(?<![\w"'])(?=\w+:\/\/)/).flatMap(findInSource);
}

function findInSource(source: string): readonly FoundPassword[] {
  let publicText = source;
  for (const pattern of passwordsInSource)
    publicText = publicText.replaceAll(pattern, (password) => (password === '' ? '' : '…'));

  const found: FoundPassword[] = [];
  for (const { 0: value, index } of passwordsInSource.flatMap((pattern) => [...source.matchAll(pattern)])) {
    const isQuoted = /[= ]/.test(source[index - 1]!) && /^(?:\{.+\}|'.+'|".+")$/s.test(value);
    const quoteLength = isQuoted ? 1 : 0;
    const start = index + quoteLength;
    const end = index + value.length - quoteLength;
    const before = beforePassword.exec(source.slice(0, start))![0];
    const after = source.slice(end, end + afterLength);
    if (start < end) found.push({ before, password: source.slice(start, end), after, publicText });
  }
  return found;
}

/** Whether a password could be an ordinary word or number of a text. Hiding each would garble the text, and reveal the password. */
export function mayBeOrdinary(password: string): boolean {
  return /^(?:.{1,3}|[a-z]{1,15}|\d{1,5})$/i.test(password);
}

function hideMatches(text: string, patterns: readonly string[], flags: string): string {
  // One password can begin with another, so the longer pattern goes first.
  const longestFirst = [...new Set(patterns)].toSorted((a, b) => b.length - a.length);
  return patterns.length === 0 ? text : text.replaceAll(new RegExp(longestFirst.join('|'), flags), '…');
}

/** A pattern for the password as it was typed, and as a driver or JSON spells it. */
function toSpellingsPattern(password: string): string {
  const decoded = tryOr(() => decodeURIComponent(password), password).replaceAll('}}', '}');
  const spellings = [password, decoded].flatMap((one) => [JSON.stringify(one).slice(1, -1), one]);
  return `(?:${[...new Set(spellings)].map((one) => RegExp.escape(one)).join('|')})`;
}

/** An ordinary or public word matches only where a password stands: in `app:test@`, or after `password: `. */
function toWholePattern({ password, publicText }: FoundPassword): string {
  const spellings = toSpellingsPattern(password);
  if (!mayBeOrdinary(password) && !publicText.includes(password)) return spellings;
  return String.raw`(?<=[:/])${spellings}(?=@)|(?<=(?:password|pwd)\W?\s{0,8}[=:]\s{0,8}\W?)${spellings}(?!\w)`;
}

/**
 * Patterns for what a cut leaves of a password. Its start and its end count only beside the same characters as in the
 * connection string. A word inside it counts anywhere, if it mixes letters and digits as no ordinary word does.
 */
function toPartPatterns({ before, password, after, publicText }: FoundPassword): readonly string[] {
  // Quoting may have added backslashes.
  const anyOfIt = String.raw`[${RegExp.escape([...new Set(password)].join(''))}\\]{0,256}`;
  const words = password.match(/[a-z\d]+/gi) ?? [];
  const [head, tail] = [password.slice(0, 2), password.slice(-2)].map((part) => RegExp.escape(part));

  const patterns = [`(?<=${RegExp.escape(before)})${head}${anyOfIt}(?![a-z\\d])`];
  if (words.length > 1 && after !== '')
    patterns.push(`(?<![a-z\\d])${anyOfIt}${tail}(?=${RegExp.escape(after)})`);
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
