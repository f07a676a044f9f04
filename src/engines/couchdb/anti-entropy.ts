/**
 * Switches CouchDB's anti-entropy ("internal replication") on and off, and runs one round of it for `replab repair`. Both
 * need Erlang code in the server:
 * - `sync_concurrency = 0` stops it, but only the process `mem3_sync` reads that, at its start. So that process is restarted.
 * - With 0, the HTTP request `_sync_shards` waits too. So a round calls `mem3_rep:go` itself.
 * - `[mem3.redirects]` would work over HTTP, but each job then crashes into the log every 5 s, for ever.
 */
import type { ServerNode } from '../../cluster/servers/server.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { withCouchConnection } from './connection.ts';
import { quoteErlangBinary, quoteErlangNode, runInServer } from './remote-shell.ts';
import { countSyncJobs } from './setting-table.ts';
import type { Shard } from './shards.ts';

/** The code is one argument of a command, and the system limits its length. */
const jobsPerCall = 100;

/** Puts `--anti-entropy` into force. After its restart, `mem3_sync` compares all data. */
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

/** Runs the jobs of anti-entropy once: each sends a peer the changes of a shard since their last exchange. */
export async function pushShards(
  node: ServerNode,
  shards: readonly Shard[],
  peers: readonly NodeId[],
  signal: AbortSignal,
): Promise<void> {
  const jobs: string[] = [];
  for (const { name, homes: replicas } of shards)
    for (const peer of peers)
      if (replicas === null || replicas.includes(peer))
        jobs.push(`{${quoteErlangBinary(name)}, ${quoteErlangNode(peer)}}`);

  // A job that fails, as at a cut, must not keep the others from running.
  const run = 'catch mem3_rep:go(Shard, Peer, [{batch_size, 500}, {batch_count, all}])';
  for (let at = 0; at < jobs.length; at += jobsPerCall)
    await runInServer(
      node,
      `[${run} || {Shard, Peer} <- [${jobs.slice(at, at + jobsPerCall).join()}]]`,
      signal,
    );
}
