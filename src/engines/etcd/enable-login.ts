/**
 * Switches etcd's authentication on, in a new cluster or in kept data that lack it. Users are entries in the Raft log, so
 * the leader does what `etcdctl user add root` and `etcdctl auth enable` do, and the other members wait for these entries.
 */
import { request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { startPause } from '../../cluster/os/growing-pause.ts';
import { pollUntil } from '../../cluster/os/poll.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import type { EtcdStatus } from './gateway.ts';
import { nameSecretHost, rootUser } from './login.ts';
import { connectToSocketFile } from './ports.ts';

/** A follower waits this long for the leader, which does its steps only while it starts: a user may have run `auth disable` since. */
const leaderFirstMs = 3000;

/** Resolves with true when this member demands a login, and with false if the node ends before that. */
export function enableEtcdLogin(node: ServerNode): Promise<boolean> {
  const startMs = performance.now();
  // A round fails while the server does not listen yet.
  const tryRound = (): Promise<boolean> =>
    runRound(node, performance.now() - startMs > leaderFirstMs).catch(() => false);
  return pollUntil(tryRound, { pauseMs: startPause, signal: node.signal }).catch(() => false);
}

/** Whether the member demands a login. If it does not, and it is its turn, this takes all steps, also after an interrupted round. */
async function runRound(node: ServerNode, mayFollow: boolean): Promise<boolean> {
  const read = await post(node, 'kv/range', { key: 'AA==', serializable: true });
  if (read.includes('user name is empty')) return true;

  const { header, leader } = JSON.parse(await post(node, 'maintenance/status', {})) as EtcdStatus;
  const isItsTurn = leader === header.member_id || (mayFollow && leader !== undefined);
  if (!isItsTurn) return false;

  // Kept data may have this user already, with another password.
  const login = { name: rootUser, password: node.endpoint.password };
  const added = await post(node, 'auth/user/add', login);
  const answer = added.includes('already exists') ? await post(node, 'auth/user/changepw', login) : added;
  if (!('header' in JSON.parse(answer))) return false;

  // etcd refuses the last step unless the others have succeeded.
  await post(node, 'auth/role/add', { name: rootUser });
  await post(node, 'auth/user/grant', { user: rootUser, role: rootUser });
  await post(node, 'auth/enable', {});
  return false;
}

/** The body of the answer to a call without a login, which may describe an error. */
async function post({ dir, endpoint, signal }: ServerNode, path: string, body: object): Promise<string> {
  const headers = { host: nameSecretHost(endpoint.password!), connection: 'close' };
  const createConnection = () => connectToSocketFile(dir, 'client');
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ createConnection, method: 'POST', path: `/v3/${path}`, headers, signal }, resolve)
      .on('error', reject)
      .end(JSON.stringify(body));
  });
  return await text(response);
}
