import type { Socket } from 'node:net';
import { isWrite, type Request } from '../../../replication/requests/request.ts';
import type { Ask, ConnectionSession } from './command.ts';

/** The settings of a new client connection. AUTH, HELLO, CLIENT, READONLY and RL.SESSION change them. */
export function newSession(id: number, socket: Socket): ConnectionSession {
  const address = `${socket.remoteAddress ?? ''}:${socket.remotePort ?? 0}`;
  return {
    id,
    address,
    isAuthenticated: false,
    version: 2,
    name: '',
    libName: '',
    libVersion: '',
    client: null,
    nextSeq: null,
    epochsSeen: {},
    after: null,
    waitMs: 0,
    readsLocally: false,
    inMulti: false,
    last: null,
  };
}

/**
 * Builds the request for the replica from a command and the settings of its connection. After `RL.SESSION alice SEQ 5`, for
 * example, the next two writes have the client `alice` and the numbers 5 and 6.
 */
export function requestOf({ op, parts }: Ask, shard: number, session: ConnectionSession): Request {
  const request: { -readonly [K in keyof Request]: Request[K] } = { op, ...parts };

  // What the client has seen in this shard: its highest epoch, and a position that the log must contain. WAIT (`copies`)
  // needs none.
  const epochSeen = session.epochsSeen[shard];
  if (epochSeen !== undefined) request.epochSeen = epochSeen;
  const after = op.kind === 'copies' ? undefined : session.after?.[shard];
  if (after !== undefined) {
    request.after = after;
    request.waitMs = session.waitMs;
  }

  // After READONLY, reads skip the cluster's read level.
  if (session.readsLocally && !isWrite(op)) request.local = true;

  // Each write that reaches the replica takes one number, whatever its outcome.
  if (!isWrite(op) || session.client === null) return request;
  request.client = session.client;
  if (session.nextSeq !== null) {
    request.seq = session.nextSeq;
    session.nextSeq += 1;
  }
  return request;
}
