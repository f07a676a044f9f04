import type { Socket } from 'node:net';
import { isWrite, type Request } from '../../../replication/requests/request.ts';
import type { Ask, ConnectionSession } from './command.ts';

export function newSession(id: number, socket: Socket): ConnectionSession {
  const address = `${socket.remoteAddress ?? ''}:${socket.remotePort ?? 0}`;
  return {
    id,
    address,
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

/** Adds the settings of the session to what a command asks. A write takes the next number. */
export function requestOf({ op, parts }: Ask, shard: number, session: ConnectionSession): Request {
  const request: { -readonly [K in keyof Request]: Request[K] } = { op, ...parts };
  const epochSeen = session.epochsSeen[shard];
  if (epochSeen !== undefined) request.epochSeen = epochSeen;
  const after = op.kind === 'copies' ? undefined : session.after?.[shard];
  if (after !== undefined) {
    request.after = after;
    request.waitMs = session.waitMs;
  }
  if (session.readsLocally && !isWrite(op)) request.local = true;
  if (!isWrite(op) || session.client === null) return request;
  request.client = session.client;
  if (session.nextSeq !== null) {
    request.seq = session.nextSeq;
    session.nextSeq += 1;
  }
  return request;
}
