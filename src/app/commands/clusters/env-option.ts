import { usageError } from '../../../cluster/control/errors/errors.ts';
import type { Engine } from '../../../cluster/servers/kind.ts';
import { secondStoreWords } from '../../../engines/engine-names.ts';
import { engines } from '../../../engines/engines.ts';
import { closestWord } from '../../../lib/closest-word.ts';
import { isNodeId } from '../../../replication/node-id.ts';
import { isSchemeOf, readScheme } from '../shared/project/connection-strings.ts';
import { parsedOption, repeated, UsageError } from '../../cli/params.ts';
import { splitLogin, urlFormats, urlParts, type UrlPart } from './url-formats.ts';

/** A value of `--env`: the name of a variable, and the words of `replab url` that give its value. */
export interface NamedUrl {
  readonly name: string;
  readonly node: string | null;
  readonly options: Readonly<Record<string, string>>;
  /** Replaces the scheme, such as `mysql+pymysql://`. */
  readonly scheme: string | null;
  /** Added to the query of the URL, each as `name=value`. */
  readonly parameters?: readonly string[];
  /** The variable gets only this part of the URL. */
  readonly part: UrlPart | 'host:port' | null;
  /** Stands between the URLs of Sentinels. */
  readonly separator: string;
  /** `second`: the store of `--with`. `any`: that too, but the main store if there is no other. Absent: the main store. */
  readonly store?: 'second' | 'any';
  /** The variable gets this text instead of a URL. */
  readonly constant?: string;
  /** The variable keeps the user's own value, and its ports stay open. The name may be a port itself, as in `6379=keep`. */
  readonly isKept?: true;
}

const meanings = new Map<string, Partial<NamedUrl>>([
  ['leader', {}],
  ...['replicas', 'sentinel', 'admin'].map((flag) => [flag, { options: { [flag]: '' } }] as const),
  ...urlFormats
    .filter((format) => format !== 'url')
    .map((format) => [format, { options: { format } }] as const),
  ['celery', { options: { sentinel: '' }, scheme: 'sentinel://', separator: ';' }],
  ...[...urlParts, 'host:port' as const].map((part) => [part, { part }] as const),
  ...secondStoreWords.map((word) => [word, { store: 'second' }] as const),
]);

/** Users also name a URL by its usual variable: `--env READ_URL=REPLICA_URL`. */
const otherWords = new Map<string, string>([
  ...engines.map(({ variables }) => [variables.url.toLowerCase(), 'leader'] as const),
  ['replica_url', 'replicas'],
  ['redis_replica_url', 'replicas'],
  ['replica', 'replicas'],
  ['followers', 'replicas'],
]);

const keywords = [...meanings.keys(), 'keep'];
/** Words that users try for a keyword. */
const likelyWords = 'primary master writer standby url uri dsn hostname username pass dbname db name'.split(
  ' ',
);
const schemeWord = /^[a-z][\w+.:-]*:\/\/$/;

export const envOption = repeated(
  parsedOption(
    'NAME[=WHICH]',
    'also pass a URL in this variable; WHICH: replicas, a node, hosts, jdbc, go, celery, redis (for --with), a part such as port or host:port, a scheme such as postgresql://, leader?PARAMETERS, keep (your own value, or with 6379=keep that port), or a constant',
    parseNamedUrl,
  ),
);

/** Finds the usual mistakes before the cluster starts. `url` finds the others. */
export function checkNamedUrls(urls: readonly NamedUrl[], engine: Engine, nodes: readonly string[]): void {
  for (const { name, node, options } of urls.filter(({ store }) => store !== 'second')) {
    if (node !== null && !nodes.includes(node))
      throw usageError('up', `--env ${name} has no URL. The cluster has no node ${node}.`);
    if (options['format']?.startsWith('jdbc') === true && engine.urlForms?.jdbc === undefined)
      throw usageError('up', `--env ${name} has no URL. The engine ${engine.name} has no JDBC driver.`);
  }
}

/** The value of a variable, from the lines that `replab url` prints. */
export function writeNamedUrl(
  { scheme, part, separator, parameters }: NamedUrl,
  lines: readonly string[],
): string {
  if (part === 'host:port') return lines.map((url) => new URL(url).host).join(separator);
  if (part !== null && part !== 'host' && part !== 'port') return splitLogin(lines[0]!)[part];
  if (part !== null) return lines.map((url) => splitLogin(url)[part]).join(separator);
  // A scheme such as `r2dbc:mysql://` brings its own prefix.
  const prefix = lines[0]!.startsWith('jdbc:') && !/:.*:/.test(scheme ?? '') ? 'jdbc:' : '';
  const urls = scheme === null ? lines : lines.map((url) => url.replaceAll(/[\w:]+:\/\//g, prefix + scheme));
  return urls.map((url) => addParameters(url, parameters)).join(separator);
}

/** A parameter replaces one of the same name. */
export function addParameters(url: string, parameters: readonly string[] = []): string {
  if (parameters.length === 0) return url;
  const nameOf = (parameter: string): string => parameter.split('=')[0]!;
  const [, base, query] = /^(.*?)(?:\?([^@]*))?$/s.exec(url)!;
  const others = query?.split('&').filter((one) => !parameters.map(nameOf).includes(nameOf(one))) ?? [];
  return `${base}?${[...others, ...parameters].join('&')}`;
}

export function parseNamedUrl(given: string): NamedUrl {
  const [, name, which = 'leader'] = /^([A-Za-z_]\w*|[1-9]\d{0,4}(?==keep$))(?:=(.*))?$/is.exec(given) ?? [];
  if (name === undefined || Number(name) > 65_535)
    throw new UsageError(
      'the name of a variable, such as DB_URL or READ_URL=replicas, or a port as in 6379=keep',
    );
  if (which === '')
    throw new UsageError(
      `a value after the =. An empty constant is ${name}==, or \`${name}: =\` in replab.yaml`,
    );
  if (name === 'PATH' || name.startsWith('REPLAB_'))
    throw new UsageError('another name, because replab needs this variable');
  const url: { -readonly [Field in keyof NamedUrl]: NamedUrl[Field] } = {
    name,
    node: null,
    options: {},
    scheme: null,
    part: null,
    separator: ',',
  };
  if (which.toLowerCase() === 'keep') return { ...url, isKept: true };
  // `CACHE==redis` is the text `redis`, and not the keyword.
  if (which.startsWith('=')) return { ...url, constant: which.slice(1) };
  // Parameters follow keywords only, so `https://example.com/?a=1` and `postgresql://?host=/tmp` stay constants.
  const [, head = which, query] = /^([^?]+)\?([\w.-]+=.*)$/s.exec(which) ?? [];
  const hasParameters =
    query !== undefined &&
    !/(?:^|&)(?:host|service)=/.test(query) &&
    head.toLowerCase().split(',').every(isKeyword);
  const selection = hasParameters ? head : which;
  const words = selection.toLowerCase().split(',');
  if (!words.some(resemblesKeyword)) return { ...url, constant: which };
  if (hasParameters) url.parameters = query.split('&');

  if (words.includes('go') && /hosts|jdbc|:\/\//i.test(selection))
    throw new UsageError('go without another format or a scheme');
  for (const word of words) {
    const meaning = meanings.get(otherWords.get(word) ?? word);
    if (meaning?.part !== undefined && url.part !== null) throw new UsageError('only one part of the URL');
    if (meaning !== undefined)
      Object.assign(url, meaning, { options: { ...url.options, ...meaning.options } });
    else if (schemeWord.test(word)) url.scheme = word;
    else if (isNodeId(word) && url.node === null) url.node = word;
    else
      throw new UsageError(
        `${keywords.join(', ')}, one node, or a scheme such as postgresql:// after the =. Begin a constant that resembles these with another =, as in ${name}==${which}`,
      );
  }
  // Such a variable is meant for a Redis client, so it must not get the address of the SQL database.
  if (/redis|valkey/i.test(`${name}=${selection}`)) url.store ??= 'any';
  if (url.part !== null && (url.scheme !== null || 'format' in url.options))
    throw new UsageError(`${url.part} without a format or a scheme`);
  return url;
}

/** A word that can select a whole URL. */
function isKeyword(word: string): boolean {
  const meaning = meanings.get(otherWords.get(word) ?? word);
  if (meaning !== undefined) return meaning.part === undefined;
  const isScheme =
    schemeWord.test(word) && engines.some((engine) => isSchemeOf(readScheme(word) ?? '', engine));
  return isScheme || isNodeId(word);
}

/** A typo such as `replcas` must not become a constant. */
function resemblesKeyword(word: string): boolean {
  const trimmed = word.trim();
  if (schemeWord.test(trimmed) || isNodeId(trimmed) || likelyWords.includes(trimmed)) return true;
  // `no` is too short to be a typo for `go`.
  const closest = closestWord(trimmed, [...keywords, ...otherWords.keys()]);
  return closest === trimmed || (closest !== null && trimmed.length > 2);
}
