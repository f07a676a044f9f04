import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import { formatServerAddress } from '../../../model/address.ts';
import { ownKeyPrefix } from '../../../cluster/servers/attached/attachment.ts';
import { contactServers } from '../../../cluster/servers/attached/first-contact.ts';
import { identifyEngine, parseServerUrls } from '../../../engines/server-urls.ts';
import { launchCluster } from '../../../cluster/supervisor/start/launch.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import { defineCommand, type Context } from '../../cli/command.ts';
import { readText } from '../../../cluster/user-files/input.ts';
import { flag, several, text } from '../../cli/params.ts';
import { statusText } from '../../text/status-text.ts';
import { requireKind } from '../../../engines/engines.ts';
import { advise } from '../../../lib/advice.ts';

const defaultName = 'c1';

export const attachCommand = defineCommand({
  name: 'attach',
  summary: 'monitor and test an existing database cluster',
  notes: [
    `Give a standard connection URL for each server: postgres://, mysql:// for MySQL and MariaDB, redis://, or http:// for etcd. The servers become n1, n2 and so on. Without -c NAME, the cluster is called ${defaultName}. The usual environment variables apply, such as PGPASSWORD, PGSSLMODE, MYSQL_PWD, REDISCLI_AUTH and ETCDCTL_USER, and so does ~/.pgpass. PostgreSQL, MySQL and MariaDB use TLS if the server supports it; Redis and etcd do so with rediss:// and https://.`,
    'Other users of this machine can see command-line arguments. Give URLs with passwords in the environment variable REPLAB_ATTACH, or with --from. replab keeps them in a file that only you can read, and never prints them.',
    `\`status\`, \`watch\`, \`wait\`, \`expect\`, \`diff\`, \`get\` and \`log\` work, and change nothing. With --write, \`put\`, \`load\` and \`check\` work too. They write only to the table replab_kv, or to keys that begin with \`${ownKeyPrefix}\`. Faults affect only client connections. \`down\` only detaches. See \`replab help attaching\`.`,
  ],
  args: { urls: several('URL', 'the server URLs, separated by commas or spaces', false) },
  options: {
    from: text('FILE', 'read the URLs from a file, or from standard input for -'),
    write: flag("allow writes to replab's own table or keys"),
  },
  effectCheck: () => ['ls'],
  examples: [
    { run: 'replab attach -c shop redis://db1:6379,redis://db2:6379', does: 'watch two Redis servers' },
    {
      run: 'replab attach -c stage --from urls.txt --write',
      does: 'read the URLs from a file, and allow writes',
    },
  ],
  waitMs: () => 30_000,
  unwindMs: 5000,
  async run(context, { args, options }) {
    const { root, signal } = context;
    const name = context.cluster ?? defaultName;
    const read = await parseServerUrls(await readUrls(context, args.urls, options.from), process.env);
    if (readRecord(clusterDir(root, name)).type !== 'missing')
      throw new ReplabError('attach-failed', {
        cluster: name,
        isTaken: true,
        detail: `There is a cluster ${name} already`,
      });
    const { servers } = read;
    const fromMs = performance.now();
    const engine = await identifyEngine(
      read,
      AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(context.timeoutMs / 3))]),
    );
    const nodes = servers.map((_, i) => `n${i + 1}`);
    const mode = Object.keys(engine.modes)[0]!;
    const spec: ClusterSpec = {
      name,
      mode,
      engine: engine.name,
      nodes,
      shards: 1,
      options: {},
      durability: 'normal',
    };
    const { attached, absent } = await contactServers(servers, {
      engine,
      spec,
      mayWrite: options.write,
      timeoutMs: context.timeoutMs - (performance.now() - fromMs),
      signal,
    });
    const { client, snapshot, event } = await launchCluster({
      root,
      name,
      spec,
      attached,
      bound: context.bound,
      signal,
      onProgress: context.progress,
    });
    client.close();
    const named = nodes.map((id) => `${id} is ${formatServerAddress(attached.servers[id]!)}`).join(', ');
    return {
      kind: 'document',
      json: { schema: 'replab.attach/1', cluster: name, event, write: options.write, snapshot },
      text: (style) =>
        [
          ...absent.map((line) => style.caution(line)),
          named,
          statusText(requireKind(spec), snapshot, style),
        ].join('\n'),
      next: [
        advise('watch', name),
        options.write ? advise('load', name, ['register']) : advise('diff', name),
      ],
    };
  },
});

async function readUrls(context: Context, given: readonly string[], file: string | null): Promise<string> {
  if (file === null)
    return given.length > 0
      ? given.join(' ')
      : process.env['REPLAB_ATTACH'] || process.env['ETCDCTL_ENDPOINTS'] || '';
  if (given.length > 0)
    throw usageError('attach', 'Name the URLs as arguments or with --from, but not both.');
  // The error for a missing file would print the name, and with it the password.
  if (file.includes('://'))
    throw usageError('attach', '--from takes the name of a file that contains the URLs, and not a URL.');
  return await readText(context, file, inputLimits.urls);
}
