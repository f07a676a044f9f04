/**
 * The TCP ports of an etcd member. A new etcd serves every caller until a login is switched on, and its port for peers never
 * asks for one. So etcd listens only on Unix sockets in its private folder, and the supervisor relays the ports to them:
 *
 *     port for clients    `client:0`    a connection waits until the member demands a login
 *     port for peers      `peer:0`      only replab's proxy may connect, and the proxy lets only members through
 */
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { findSocketOwner } from '../../cluster/os/process-sockets.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';

type Service = 'client' | 'peer';

/** etcd 3.4 demands the form HOST:PORT, and takes that as the name of a file in its working directory. */
export function nameSocketFile(service: Service): string {
  return `${service}:0`;
}

/** etcd 3.4 does not start while the files of a killed server are there. */
export async function removeSocketFiles(dir: string): Promise<void> {
  for (const service of ['client', 'peer'] as const)
    await rm(join(dir, nameSocketFile(service)), { force: true });
}

/** The path of a Unix socket may have only about 100 bytes, so this connects from inside the folder. */
export function connectToSocketFile(dir: string, service: Service): Socket {
  const before = process.cwd();
  process.chdir(dir);
  try {
    return connect({ path: nameSocketFile(service) });
  } finally {
    process.chdir(before);
  }
}

/** Listens at both ports until the node ends. `loginIsOn` resolves when the member demands a login. */
export async function openEtcdPorts(node: ServerNode, loginIsOn: Promise<boolean>): Promise<void> {
  await relay(node, 'client', node.endpoint.port, () => loginIsOn);
  await relay(node, 'peer', node.ports['peer']!, isFromProxy);
}

/** The proxy is a thread of this process. Its descendants, which are the nodes, pass too. */
async function isFromProxy({ remotePort = 0, localPort = 0 }: Socket): Promise<boolean> {
  const callerEnd = { localPort: remotePort, remotePort: localPort };
  return (await findSocketOwner(callerEnd, () => new Map([['proxy', [process.pid]]]))) !== null;
}

async function relay(
  { dir, signal }: ServerNode,
  service: Service,
  port: number,
  admits: (caller: Socket) => Promise<boolean>,
): Promise<void> {
  const pass = async (caller: Socket): Promise<void> => {
    if (await admits(caller)) await pipeline(caller, connectToSocketFile(dir, service), caller);
    else caller.resetAndDestroy();
  };
  const server = createServer({ noDelay: true }, (caller) => {
    caller.on('error', () => {});
    pass(caller).catch(() => caller.destroy());
  });
  signal.throwIfAborted();
  await once(server.listen({ host: '127.0.0.1', port, signal }), 'listening');
}
