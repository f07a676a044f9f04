/**
 * Keeps the secrets of a user's command out of the files that replab writes. A secret is known by its name or place:
 *
 *     command   sh -c 'PGPASSWORD=test psql' --api-token Tulip42
 *     text      PGPASSWORD=test failed the test with Tulip42
 *     written   PGPASSWORD=… failed the test with …
 *
 * Only the command is searched for names. So the data in a report stay as they are, even a key that is called `token`.
 */
import { quoteWord, splitWords } from './shell-words.ts';
import { hidePasswords, mayBeOrdinary } from './url-password.ts';

interface Secret {
  /** The text before the value: a variable, an option, or the user of a DSN. */
  readonly name: string;
  readonly value: string;
}

const secretWord = '(?:passw(?:or)?d|(?<=_)pass(?![a-z])|pwd|secret|token|api[_-]?key)';
const secretName = String.raw`(?<![\w.-])[\w.-]{0,64}?${secretWord}[\w.-]{0,64}`;
const secretOption = new RegExp(`^(?=-)${secretName}$`, 'i');
const wholeAssignment = new RegExp(`^(?:--env=|\\w+:)?(?<name>${secretName})==?(?<value>.+)`, 'is');
/** Values of `--env` that stand for another value, as in `DB_PASSWORD=redis,password`. */
const envKeywords = /^(?:\w+,)*(?:password|keep)(?:,\w+)*$/i;
/** `TOKEN_STORE=redis_main` is about a secret, but its value may well be in other texts. */
const aboutSecret = new RegExp(`${secretWord}(?!$|.*(?:key|${secretWord}))`, 'i');

/** Anybody would guess these, and to hide them everywhere would garble a report: "… failed the …". */
const guessableValue =
  /^(?:.{1,3}|test|pass|password|secret|token|user|root|admin|true|false|none|replab|postgres|mysql|mariadb|redis|etcd)$/i;

/** A value in a line of the shell or in JSON. One that begins with `$` only refers to a secret. */
const shellValue = String.raw`(?!\\?"?\$[\w{(])(?:\\"(?<value>.*?)\\"|"(?<value>(?:[^"\\]|\\.)*)"|'(?<value>[^']*)'|(?<value>(?:\\.|[^\s;&|'"])+))`;
const secretsInWord = [
  // `API_TOKEN=x`, `user[password]=x`, `X-Token: x`, and `"token": "x"` in JSON. `npm run token:refresh` has no value.
  String.raw`(?<name>${secretName})(?:\]?=(?!=)| = |\\?["']:\s*|:(?:\s+|(?=["']))|(?<=\w-\w+):)${shellValue}`,
  // `--password x`, and `password 'x'` in SQL.
  String.raw`(?<name>(?=-)${secretName}|\bpassword(?= '))[ \t]+(?!-)${shellValue}`,
  // `"API_TOKEN=x y"`
  String.raw`(?<quote>["'])(?<name>${secretName})=(?!\$)(?<value>.+?)\k<quote>`,
  // The default of a variable: `${PGPASSWORD:-x}`.
  String.raw`(?<name>${secretName})(?::-|:=)(?!\$)(?<value>[^}]+)\}`,
  // An HTTP header: `Authorization: Bearer x`.
  String.raw`\bAuthorization: *(?<name>Bearer|Basic|Token) +(?!\$)(?<value>[^\s'"\\]+)`,
  // The DSN of Go's driver for MySQL: `app:x@tcp(db)/shop`.
  String.raw`(?<![^\s='"])(?<name>[^\s:='"]+):(?!//)(?<value>\S{1,256})@(?:(?:tcp[46]?|unix)?\(|/)`,
  // The password of a URL, and a token in place of its user: `https://x@host`.
  String.raw`://(?<name>[^\s:/@]*):(?!\$)(?<value>[^\s/@]+)@`,
  String.raw`\b(?<name>https?)://(?!\$)(?<value>[^\s:/@]+):?@`,
].map((pattern) => new RegExp(pattern, 'gi'));

/** Short options have no telling name, so they count only after their program: `mysql -px`, but not `mkdir -p x`. */
const secretsOfClients = [
  [String.raw`(?:mysql|mariadb)[\w-]*`, '(?<name>-p)'],
  ['(?:redis|valkey)-(?:cli|benchmark)', '(?<name>-a|--pass) +'],
  ['mongosh|sshpass|docker login', '(?<name>-p) *'],
  ['curl|etcdctl', String.raw`(?:-[a-zA-Z]*u|--user)[ =]?['"]?(?<name>[^\s:'"]*):`],
].map(([program, option]) => {
  const call = String.raw`(?<=(?:^|[\s'"(]|bin/)(?:${program})(?: (?:(?!-- )[^;&|\n]){0,1024})?)`;
  return new RegExp(`(?= -)${call} ${option}${shellValue}`, 'g');
});

/** Returns a function that hides the secrets of these words, and the passwords of all URLs, in any text. */
export function createSecretHider(command: readonly string[]): (text: string) => string {
  const secrets = [
    ...command.flatMap((word, at) => findSecrets(word, command[at - 1] ?? '')),
    // A client is called by the command itself, or in a line of the shell that is one of its words.
    ...[command.map(quoteWord).join(' '), ...command].flatMap((line) => listMatches(line, secretsOfClients)),
  ];
  // One secret can begin with another, so the longer one goes first.
  const patterns = secrets
    .filter(({ value }) => value !== '' && value !== '…')
    .toSorted((a, b) => b.value.length - a.value.length)
    .map(toPattern);
  if (patterns.length === 0) return (text) => hidePasswords(text);
  const anySecret = new RegExp(patterns.join('|'), 'g');
  return (text) => hidePasswords(text).replaceAll(anySecret, '…');
}

/** Hides the secrets of a command line in that line, or in another text. */
export function hideSecrets(line: string, text = line): string {
  const split = splitWords(line);
  return createSecretHider(split.type === 'words' ? split.words.map((word) => word.text) : [line])(text);
}

function findSecrets(word: string, before: string): readonly Secret[] {
  if (secretOption.test(before) && !word.startsWith('-')) return [{ name: before, value: word }];

  // After these words, `NAME=a b` is one value. Elsewhere it may be a line of the shell that runs `b`.
  const isOneValue = word.startsWith('-') || /^(?:--env|--config|env|-e|\w+=.*)$/s.test(before);
  const whole = wholeAssignment.exec(word)?.groups as Secret | undefined;
  if (isOneValue && whole !== undefined) {
    const isEnvOption = before === '--env' || word.startsWith('--env=');
    if (isEnvOption && envKeywords.test(whole.value)) return [];
    // A replay needs a server's settings, such as `password_encryption=md5`.
    if (before === '--config' && aboutSecret.test(whole.name)) return [];
    return [whole];
  }

  return listMatches(word, secretsInWord);
}

function listMatches(text: string, patterns: readonly RegExp[]): readonly Secret[] {
  const matches = patterns.flatMap((pattern) => [...text.matchAll(pattern)]);
  return matches.map(({ groups }) => groups as unknown as Secret);
}

/** A value matches anywhere, but a word or a number only as a whole. One that is no real secret matches only after its name. */
function toPattern({ name, value }: Secret): string {
  const inQuotes = value.replaceAll("'", String.raw`'\''`);
  // A word with a line break is quoted as `$'\012…'`.
  const inEscapedQuotes = quoteWord(`\n${value}`).slice(String.raw`$'\012`.length, -1);
  const spellings = [inQuotes, inEscapedQuotes, JSON.stringify(value).slice(1, -1), value];
  const anySpelling = `(?:${spellings.map((one) => RegExp.escape(one)).join('|')})`;

  const afterName = String.raw`(?<=(?<![A-Za-z_])${RegExp.escape(name)}(?:\W|\\\d{3}){0,12})${anySpelling}(?!\w)`;
  if (guessableValue.test(value) || aboutSecret.test(name)) return afterName;
  return mayBeOrdinary(value)
    ? String.raw`${afterName}|(?<![A-Za-z\d])${anySpelling}(?![A-Za-z\d])`
    : anySpelling;
}
