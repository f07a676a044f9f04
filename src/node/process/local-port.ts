import { BoundSocket, type Server } from 'node:net';

/**
 * Makes `server` listen on 127.0.0.1, with port 0 at any port. A port in use throws from `bind`, or comes as the event `error`
 * from `listen`. A bound socket is faster than `listen` with a host, which loads node:dns.
 */
export function listenAt(server: Server, port: number): Server {
  return server.listen(new BoundSocket({ host: '127.0.0.1', port }));
}
