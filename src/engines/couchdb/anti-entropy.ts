/** CouchDB calls anti-entropy "internal replication". Its HTTP interface can neither switch it off nor run it then. */
import type { ServerNode } from '../../cluster/servers/server.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { withCouchConnection } from './connection.ts';
import { quoteErlangBinary, quoteErlangNode, runInServer } from './remote-shell.ts';
import { countSyncJobs } from './setting-table.ts';
import type { Shard } from './shards.ts';

/** The code is one argument of a command, and the system limits its length. */
const jobsPerCall = 100;

/** Puts the option into force. The process that runs the jobs reads their limit when it starts, and then compares all data. */
export async function switchAntiEntropy(node: ServerNode): Promise<void> {
  const wanted = String(countSyncJobs(node.readSetting().options));
  const present = await withCouchConnection(node.endpoint, node.signal, (connection) =>
    connection.get<string>('/_node/_local/_config/mem3/sync_concurrency'),
  );
  if (present === wanted) return;
  const steps = [
    `ok = config:set("mem3", "sync_concurrency", "${wanted}", false)`,
    'ok = supervisor:terminate_child(mem3_sup, mem3_sync)',
    '{ok, _} = supervisor:restart_child(mem3_sup, mem3_sync)',
  ];
  await runInServer(node, steps.join(', '));
}

/** Runs the jobs of anti-entropy once: each sends a peer the changes of a file since their last exchange. */
export async function pushShards(
  node: ServerNode,
  shards: readonly Shard[],
  peers: readonly NodeId[],
  signal: AbortSignal,
): Promise<void> {
  const jobs = shards.flatMap(({ name, homes }) =>
    peers
      .filter((id) => homes?.includes(id) ?? true)
      .map((id) => `{${quoteErlangBinary(name)}, ${quoteErlangNode(id)}}`),
  );
  // A job that fails, as at a cut, must not keep the others from running.
  const run = 'catch mem3_rep:go(Shard, Peer, [{batch_size, 500}, {batch_count, all}])';
  for (let at = 0; at < jobs.length; at += jobsPerCall)
    await runInServer(
      node,
      `[${run} || {Shard, Peer} <- [${jobs.slice(at, at + jobsPerCall).join()}]]`,
      signal,
    );
}
