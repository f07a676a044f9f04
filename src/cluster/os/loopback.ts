/** Finds out by a connection whether a port of this machine has a listener. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';

/** The kernel answers for the listener, so even a busy program needs no more time. */
const answerMs = 500;

/** What to tell the user if `doClosedPortsRefuse` is false. */
export const noRefusal = {
  reason: 'a closed port does not refuse connections on this system',
  fix: 'set networkingMode=nat in .wslconfig on WSL 2, or let the firewall pass loopback traffic',
} as const;

/**
 * The address of `localhost` at which a program listens on this port; null if there is none. A bind cannot tell: it
 * misses ::1, and on macOS also a listener on all addresses.
 */
export async function findListener(port: number): Promise<string | null> {
  for (const host of ['127.0.0.1', '::1']) {
    const answer = await dial(host, port);
    // A listener with a full backlog does not answer. That shows a listener only where closed ports do answer.
    if (answer === 'open' || (answer === 'silent' && (await doClosedPortsRefuse(host)))) return host;
  }
  return null;
}

/** False on WSL 2 with mirrored networking, where a connection to a closed port hangs. */
export async function doClosedPortsRefuse(host = '127.0.0.1'): Promise<boolean> {
  const server = createServer((socket) => socket.destroy()).listen({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return (await dial(host, port)) === 'closed';
}

async function dial(host: string, port: number): Promise<'open' | 'closed' | 'silent'> {
  const socket = connect({ host, port });
  const late = new AbortController();
  // After a stall of this process, timers run before I/O. `setImmediate` lets an answer that has arrived go first.
  const timer = setTimeout(() => setImmediate(() => late.abort()), answerMs);
  try {
    await once(socket, 'connect', { signal: late.signal });
    // The kernel may choose a free port as the source too, and the socket then connects to itself.
    if (socket.localPort !== port) return 'open';
    socket.resetAndDestroy();
    return 'closed';
  } catch {
    return late.signal.aborted ? 'silent' : 'closed';
  } finally {
    clearTimeout(timer);
    socket.destroy();
  }
}
