/**
 * Reserves TCP ports for a server that has to be told its port. Seconds pass before it binds the port, because its data come
 * first, and a port that the kernel has chosen could go to any other program in that time.
 *
 * So the ports come from a range that the kernel does not hand out. To keep other replab processes from taking TCP port 20123,
 * for example, this process binds UDP port 20123.
 */
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { PortShortage } from '../../control/errors/errors.ts';
import { findListener } from '../../os/loopback.ts';

export interface PortRange {
  readonly first: number;
  readonly count: number;
}

/** Below the ports that Linux and macOS hand out by themselves, and beside the usual ones of databases. */
const serverPorts: PortRange = { first: 20_000, count: 5000 };

/** For hubs, the proxy's listeners at which all nodes reach one node. The data of a kept cluster may contain their ports. */
const hubPorts: PortRange = { first: 28_100, count: 4600 };

const host = '127.0.0.1';

/** Finds free TCP ports, which no other call gets, in any process, until `signal` aborts or this process ends. */
export async function reservePorts(
  count: number,
  signal?: AbortSignal,
  range: PortRange = serverPorts,
): Promise<readonly number[]> {
  const ports: number[] = [];
  const start = randomInt(range.count);
  for (let i = 0; i < range.count && ports.length < count; i += 1) {
    const port = range.first + ((start + i) % range.count);
    if (!(await reserve(port, signal))) continue;
    // Only Linux refuses to bind 127.0.0.1 while another program listens on all addresses.
    if (process.platform === 'linux' || (await findListener(port)) === null) ports.push(port);
  }
  if (ports.length === count) return ports;
  throw new PortShortage(`too few of the ports ${range.first} to ${range.first + range.count - 1} are free`);
}

/**
 * The port for a hub, which stays reserved until this process ends. `former` is the one that it had before `down --keep`.
 * The result is another one if another program has that now.
 */
export async function reserveHubPort(former: number | undefined): Promise<number> {
  if (former !== undefined) {
    // Earlier releases let the kernel choose the port, so it may be outside the range, where no lock is taken.
    const needsNoLock = former >= hubPorts.first + hubPorts.count || former < hubPorts.first;
    if ((needsNoLock || (await reserve(former, undefined))) && (await findListener(former)) === null)
      return former;
  }
  return (await reservePorts(1, undefined, hubPorts))[0]!;
}

/** The UDP port with the same number is the lock: it does not hinder the server, and it ends with its process. */
async function reserve(port: number, signal: AbortSignal | undefined): Promise<boolean> {
  signal?.throwIfAborted();
  const lock = createSocket('udp4').unref();
  try {
    await once(lock.bind(port, host), 'listening');
    const probe = createServer((socket) => socket.destroy()).listen({ host, port });
    await once(probe, 'listening');
    await once(probe.close(), 'close');
    signal?.throwIfAborted();
  } catch (error) {
    lock.close();
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return false;
    throw error;
  }
  signal?.addEventListener('abort', () => lock.close());
  return true;
}
