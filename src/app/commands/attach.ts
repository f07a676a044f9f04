import { readRecord } from '../../cluster/control/cluster-record.ts';
import { ReplabError, usageError } from '../../cluster/control/errors.ts';
import { clusterDir } from '../../cluster/control/state-dir.ts';
import { formatServerAddress, ownKeyPrefix } from '../../cluster/engines/attached/attachment.ts';
import { contactServers } from '../../cluster/engines/attached/first-contact.ts';
import { parseServerUrls } from '../../cluster/engines/attached/server-urls.ts';
import { launchCluster } from '../../cluster/supervisor/launch.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import { maxNodes } from '../../model/spec.ts';
import { defineCommand, type Context } from './command.ts';
import { readText } from './input.ts';
import { flag, several, text } from './params.ts';
import { statusText } from './status-text.ts';

const defaultName = 'c1';

export const attachCommand = defineCommand({
  name: 'attach',
  summary: 'watch and test a database cluster that runs elsewhere',
  notes: [
    `Name one URL for each server: postgres://, redis://, or http:// for etcd. The servers become n1, n2 and so on. Without -c NAME, the cluster is called ${defaultName}. rediss://, https:// and ?sslmode=verify-full use TLS; ?sslmode=require does so without a check of the certificate.`,
    'Other users of this machine can see the arguments of a command. Give URLs with passwords in the variable REPLAB_ATTACH, or with --from. replab keeps them in a file that only you can read, and never prints them.',
    `\`status\`, \`watch\`, \`wait\`, \`expect\`, \`diff\`, \`get\` and \`log\` work, and change nothing. With --write, \`put\`, \`load\` and \`check\` work too. They write only to the table replab_kv, or to keys that begin with \`${ownKeyPrefix}\`. Faults act only on the links of clients. \`down\` only detaches. \`replab help attaching\` says more.`,
  ],
  args: { urls: several('URL', 'the servers, separated by commas or spaces', false) },
  options: {
    from: text('FILE', 'read the URLs from a file, or from standard input for -'),
    write: flag("allow writes to replab's own table or keys"),
  },
  look: () => 'ls',
  examples: [
    { run: 'replab attach -c shop redis://db1:6379,redis://db2:6379', does: 'watch two Redis servers' },
    {
      run: 'replab attach -c stage --from urls.txt --write',
      does: 'take the logins from a file, and allow loads',
    },
  ],
  waitMs: () => 30_000,
  unwindMs: 5000,
  async run(context, { args, options }) {
    const { root, signal } = context;
    const name = context.cluster ?? defaultName;
    const { engine, endpoints } = parseServerUrls(await readUrls(context, args.urls, options.from));
    if (endpoints.length > maxNodes) throw usageError('attach', `A cluster has 1 to ${maxNodes} nodes.`);
    if (readRecord(clusterDir(root, name)).type !== 'missing')
      throw new ReplabError('attach-failed', {
        cluster: name,
        isTaken: true,
        detail: `There is a cluster ${name} already`,
      });
    const servers = Object.fromEntries(endpoints.map((endpoint, i) => [`n${i + 1}`, endpoint]));
    const attached = { servers, mayWrite: options.write };
    const absent = await contactServers(engine, attached, signal);
    const nodes = Object.keys(servers);
    const { client, snapshot, event } = await launchCluster({
      root,
      name,
      spec: {
        name,
        mode: Object.keys(engine.modes)[0]!,
        engine: engine.name,
        nodes,
        shards: 1,
        options: {},
        durability: 'normal',
      },
      attached,
      bound: context.bound,
      signal,
      onProgress: context.progress,
    });
    client.close();
    const named = nodes.map((id) => `${id} is ${formatServerAddress(servers[id]!)}`).join(', ');
    return {
      kind: 'document',
      json: { schema: 'replab.attach/1', cluster: name, event, write: options.write, snapshot },
      text: (style) =>
        [...absent.map((line) => style.caution(line)), named, statusText(snapshot, style)].join('\n'),
      next: [
        `replab watch -c ${name}`,
        options.write ? `replab load -c ${name} register` : `replab diff -c ${name}`,
      ],
    };
  },
});

async function readUrls(context: Context, given: readonly string[], file: string | null): Promise<string> {
  if (file === null) return given.length > 0 ? given.join(' ') : (process.env['REPLAB_ATTACH'] ?? '');
  if (given.length > 0)
    throw usageError('attach', 'Name the URLs as arguments or with --from, but not both.');
  // The error for a missing file would print the name, and with it the password.
  if (file.includes('://'))
    throw usageError('attach', '--from takes the name of a file that contains the URLs, and not a URL.');
  return await readText(context, file, inputLimits.urls);
}
