import * as net from 'node:net';

const host = '127.0.0.1';

/**
 * Makes `server` listen on 127.0.0.1, with port 0 at any port. The result comes as the event `listening` or `error`.
 *
 * Given a host, `listen` loads node:dns and compiles a large pattern for IPv6, which takes a fifth as long as the start
 * of Node.js. A bound socket avoids both, but the first releases of Node.js 26 lack it.
 */
export function listenAt(server: net.Server, port: number): net.Server {
  try {
    return server.listen(new net.BoundSocket({ host, port }));
  } catch {
    // This also reports a port in use as an event.
    return server.listen({ host, port });
  }
}
