import { usageError } from '../../../cluster/control/errors/errors.ts';
import type { Engine } from '../../../cluster/servers/kind.ts';
import { engines } from '../../../engines/engines.ts';
import { isNodeId } from '../../../replication/node-id.ts';
import { parsedOption, repeated, UsageError } from '../params.ts';

/** A value of `--env`: the name of a variable, and the words of `replab url` that give its value. */
export interface NamedUrl {
  readonly name: string;
  readonly node: string | null;
  readonly options: Readonly<Record<string, string>>;
  /** Replaces the scheme, such as `mysql+pymysql://`. */
  readonly scheme: string | null;
}

const urlOptions = new Map<string, NamedUrl['options']>([
  ['leader', {}],
  ['replicas', { replicas: '' }],
  ['sentinel', { sentinel: '' }],
  ['admin', { admin: '' }],
  ['hosts', { format: 'hosts' }],
  ['jdbc', { format: 'jdbc' }],
  ['jdbc-hosts', { format: 'jdbc-hosts' }],
]);

/** Users also name a URL by its usual variable: `--env READ_URL=REPLICA_URL`. */
const otherWords = new Map<string, string>([
  ...engines.map(({ variables }) => [variables.url.toLowerCase(), 'leader'] as const),
  ['replica_url', 'replicas'],
  ['replica', 'replicas'],
  ['followers', 'replicas'],
]);

export const envOption = repeated(
  parsedOption(
    'NAME[=WHICH]',
    'give your command a URL in this variable too; WHICH: replicas, a node, hosts, jdbc, or a scheme such as postgresql://',
    parseNamedUrl,
  ),
);

/** Finds the usual mistakes before the cluster starts. `url` finds the others. */
export function checkNamedUrls(urls: readonly NamedUrl[], engine: Engine, nodes: readonly string[]): void {
  for (const { name, node, options } of urls) {
    if (node !== null && !nodes.includes(node))
      throw usageError('up', `--env ${name} has no URL. The cluster has no node ${node}.`);
    if (options['format']?.startsWith('jdbc') === true && engine.urlForms?.jdbc === undefined)
      throw usageError('up', `--env ${name} has no URL. The engine ${engine.name} has no JDBC driver.`);
  }
}

function parseNamedUrl(given: string): NamedUrl {
  const [, name, which = 'leader'] = /^([A-Za-z_]\w*)(?:=(.+))?$/.exec(given) ?? [];
  if (name === undefined) throw new UsageError('the name of a variable, such as DB_URL or READ_URL=replicas');
  if (name === 'PATH' || name.startsWith('REPLAB_'))
    throw new UsageError('another name, because replab needs this variable');
  const url: { -readonly [Field in keyof NamedUrl]: NamedUrl[Field] } = {
    name,
    node: null,
    options: {},
    scheme: null,
  };
  for (const word of which.toLowerCase().split(',')) {
    const options = urlOptions.get(otherWords.get(word) ?? word);
    if (options !== undefined) Object.assign(url.options, options);
    else if (/^[a-z][\w+.:-]*:\/\/$/.test(word)) url.scheme = word;
    else if (isNodeId(word) && url.node === null) url.node = word;
    else
      throw new UsageError(
        `${[...urlOptions.keys()].join(', ')}, one node, or a scheme such as postgresql:// after the =. The command inherits your other variables`,
      );
  }
  return url;
}
