/**
 * How to start an etcd member. `prepare` writes its configuration, which depends on the kind of start:
 *
 *     a disk with data                  restarts as the member that it was, at the same address
 *     an empty disk in a new cluster    founds the cluster together with the other nodes
 *     an empty disk later               first asks another member to add it, which needs a majority
 */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { get } from 'node:http';
import { join } from 'node:path';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerNode, ServerRecipe } from '../../cluster/servers/server.ts';
import type { LeaderControl } from '../../cluster/servers/leader-control.ts';
import { markIncarnation, memberFile } from '../../cluster/servers/disks/disk-incarnation.ts';
import { startPause } from '../../cluster/os/growing-pause.ts';
import { pollUntil } from '../../cluster/os/poll.ts';
import { withEtcdGateway } from './gateway.ts';
import { enrollEtcdMember, findPeerUrl, listEtcdMembers } from './members.ts';
import { EtcdControl } from './control.ts';
import { enableEtcdLogin } from './enable-login.ts';
import { tokenKeyFile } from './login.ts';
import { connectToSocketFile, openEtcdPorts, removeSocketFiles } from './ports.ts';
import { majorityOf } from '../../replication/quorum.ts';
import { resolveSettings } from '../../cluster/servers/setting-table.ts';
import { etcdSettings, toEtcdFileValue } from './setting-table.ts';

const joinMs = 15_000;

export const etcdRecipe: ServerRecipe<LeaderControl> = {
  services: ['peer'],
  // After SIGTERM, a leader first tries to hand over, which takes seconds when the others stop too. The log is safe.
  stopSignal: 'SIGKILL',
  control: (view) => new EtcdControl(view),
  cleanUp: removeSocketFiles,
  // A new member listens first, and then asks each other one whether the cluster exists. Members that start together would
  // wait a second for each other, so the proxy refuses calls to a member until it serves.
  async awaitServices(node) {
    if (node.isFirstStart)
      await pollUntil(() => servesPeers(node), { pauseMs: startPause, signal: node.signal });
  },
  // Without a majority, a member cannot reply. It then counts as started all the same.
  missesPeers(node) {
    const { members } = node.readSetting();
    const reached = members.filter((id) => id === node.id || node.reaches(id));
    return !node.isFirstStart && reached.length < majorityOf(members.length);
  },
  async prepare(node) {
    const file = join(node.dir, 'etcd.json');
    const hasData = existsSync(join(node.dir, 'data', 'member', 'wal'));
    if (!hasData) await rm(join(node.dir, 'data'), { recursive: true, force: true });
    const start = hasData ? await describeRestart(node) : await describeNewDisk(node);
    if (!hasData) await writeFile(join(node.dir, memberFile), randomUUID());
    await writeFile(file, JSON.stringify({ ...describeServer(node), ...start }, null, 2), { mode: 0o600 });
    await writeFile(join(node.dir, tokenKeyFile), node.endpoint.password!, { mode: 0o600 });
    await openEtcdPorts(node, enableEtcdLogin(node));

    // With a file, etcd ignores the ETCD_* variables, and `ps` does not show the secret host name.
    const inOwnFolder = ['/bin/sh', '-c', 'cd "$0" && exec "$@"', node.dir];
    return { server: [...inOwnFolder, node.installation.server, '--config-file', file] };
  },
};

function servesPeers({ dir, signal }: ServerNode): Promise<boolean> {
  const createConnection = () => connectToSocketFile(dir, 'peer');
  return new Promise((resolve) => {
    get({ createConnection, path: '/version', headers: { connection: 'close' }, signal }, (answer) => {
      answer.resume();
      resolve(true);
    }).on('error', () => resolve(false));
  });
}

function describeServer(node: ServerNode): object {
  const settings = Object.entries(resolveSettings(etcdSettings, node));
  return Object.fromEntries(settings.map(([name, text]) => [name, toEtcdFileValue(name, text)]));
}

function listUrls(node: ServerNode, ids: readonly NodeId[]): string {
  return ids.map((id) => `${id}=${findPeerUrl(node, id)}`).join(',');
}

/** The data contain the addresses of all members, and only a majority that is connected can change them. */
async function describeRestart(node: ServerNode): Promise<object> {
  const known = await readFile(join(node.dir, 'peer-url'), 'utf8');
  if (known !== findPeerUrl(node, node.id))
    throw new Error(
      `the other members of etcd know this node as ${known}, but another program has that port now; try again when it is free`,
    );
  return { 'initial-cluster': listUrls(node, [node.id]), 'initial-cluster-state': 'existing' };
}

async function describeNewDisk(node: ServerNode): Promise<object> {
  const { members } = node.readSetting();
  await markIncarnation(node);
  await writeFile(join(node.dir, 'peer-url'), findPeerUrl(node, node.id));
  if (!node.isFirstStart && members.length > 1)
    return {
      'initial-cluster': listUrls(node, await joinCluster(node)),
      'initial-cluster-state': 'existing',
    };
  return {
    'initial-cluster': listUrls(node, members),
    'initial-cluster-state': 'new',
    // The id of the cluster is a hash of this and the addresses. A single node with a new disk begins another history.
    'initial-cluster-token': members.length === 1 ? randomUUID() : 'replab',
  };
}

/** Asks the other nodes over the links of this node to admit it. Returns the members that etcd has then. */
async function joinCluster(node: ServerNode): Promise<readonly NodeId[]> {
  const askOthers = async (): Promise<readonly NodeId[] | null> => {
    const { members, peers } = node.readSetting();
    for (const other of members.filter((id) => id !== node.id && node.reaches(id))) {
      const signal = AbortSignal.any([node.signal, AbortSignal.timeout(joinMs)]);
      const listed = await withEtcdGateway(
        { ...node.endpoint, port: peers[other]! },
        signal,
        async (gateway) => {
          await enrollEtcdMember(gateway, findPeerUrl(node, node.id));
          return (await listEtcdMembers(gateway)).flatMap(({ peerURLs }) => peerURLs);
        },
      ).catch(() => null);
      if (listed !== null) return members.filter((id) => listed.includes(findPeerUrl(node, id)));
    }
    return null;
  };
  const joined = await pollUntil(askOthers, { pauseMs: 200, withinMs: joinMs, signal: node.signal });
  if (joined !== null) return joined;
  throw new Error(
    'etcd admits a node with an empty disk only while it reaches a majority of the other members',
  );
}
