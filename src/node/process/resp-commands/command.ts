/**
 * The contract of a Redis command on a built-in node. Its `run` returns a reply at once, as PING does, or an `Ask`: a
 * request for the replica, with a function that turns the result into the reply. `DEL x` returns `ask({ kind: 'del', keys:
 * ['x'] })`, and the client later gets the count.
 */
import type { Entry } from '../../../replication/log/entry.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Position } from '../../../replication/log/position.ts';
import type { ReplicaFacts } from '../../../replication/mode.ts';
import type { ReplicaStatus } from '../../../replication/protocol.ts';
import type { Op, Outcome, Request } from '../../../replication/requests/request.ts';
import type { Checkpoint, Log } from '../../../replication/store/store.ts';
import type { ShardEpochs, ShardPositions } from '../../../replication/log/token.ts';
import { error, type Reply, type RespValue, type RespVersion } from '../resp-value.ts';
import type { ClientPorts } from '../resp-outcome.ts';
import { replyOf } from './result.ts';

/** An entry of the table in `commands.ts`. `COMMAND DOCS` and the check of the arity use it too. */
export interface RespCommand {
  /** In upper case. */
  readonly name: string;
  readonly usage: string;
  readonly summary: string;
  /** The smallest and the largest number of arguments after the name. */
  readonly arity: readonly [min: number, max: number];
  readonly kind: 'read' | 'write' | 'connection' | 'node';
  /** Which arguments are keys, for tools that route by key. */
  readonly keys: 'none' | 'first' | 'all';
  /** The command runs once the earlier ones of its connection have their replies, because its own reply shows their effect. */
  readonly afterEarlier?: true;
  /** The arguments are bytes, as latin1 text, and need not be UTF-8. */
  readonly takesBytes?: true;
  /** The command runs even after a refused MULTI, before EXEC or DISCARD. */
  readonly inMulti?: true;
  /** The command runs before the client has given the password. */
  readonly beforeAuth?: true;
  /** The connection closes after the reply. */
  readonly closes?: true;
  /** `args` does not include the name; `arity` allows their number. */
  run(args: readonly string[], context: CommandContext): Reply | Ask;
}

/** `answer` gives the reply if the request succeeds. Any other outcome becomes an error reply. */
export interface Ask {
  readonly kind: 'ask';
  readonly op: Op;
  readonly parts?: AskedParts;
  /** The shard of an operation without a key; 0 if absent. */
  readonly shard?: number;
  answer(outcome: OkOutcome): RespValue;
}

/** The options that a command can give its request: a quorum, the replicas to ask, and a causal context. */
export type AskedParts = Pick<Request, 'level' | 'replicas' | 'context'>;

export type OkOutcome = Extract<Outcome, { type: 'ok' }>;

export interface CommandContext {
  readonly session: ConnectionSession;
  readonly node: ServedNode;
  readonly commands: ReadonlyMap<string, RespCommand>;
}

/** The settings of one connection, and its last write. */
export interface ConnectionSession {
  readonly id: number;
  readonly address: string;
  /** The client has given the cluster's password. */
  isAuthenticated: boolean;
  version: RespVersion;
  name: string;
  libName: string;
  libVersion: string;
  /** The client's name (RL.SESSION). Replicas need it to recognize repeated writes. */
  client: string | null;
  /** The idempotency number of the next write; null when its writes have no numbers. */
  nextSeq: number | null;
  epochsSeen: ShardEpochs;
  /** The positions that the client has seen. Its reads wait up to `waitMs` until the log contains them. */
  after: ShardPositions | null;
  waitMs: number;
  /** READONLY: reads show the node's own state, whatever the cluster's read level is. */
  readsLocally: boolean;
  /** MULTI was refused, and so are all commands until EXEC or DISCARD. */
  inMulti: boolean;
  /** The last write of this connection whose position is known. */
  last: { readonly shard: number; readonly at: Position; readonly copies: number } | null;
}

/** The part of a node that commands can read. Do not call its functions during a transaction of a replica. */
export interface ServedNode {
  readonly self: NodeId;
  readonly cluster: string;
  readonly password: string;
  readonly clientPorts: ClientPorts;
  readonly shards: number;
  readonly startedAt: number;
  now(): number;
  /** The node's wall clock, which a fault may have changed. */
  wall(): number;
  connectedClients(): number;
  /** Null while no replica of the shard runs. */
  status(shard: number): ReplicaStatus | null;
  facts(shard: number): ReplicaFacts;
  log(shard: number): Pick<Log, 'base' | 'last' | 'epochs' | 'read'>;
  discarded(shard: number): readonly Entry[];
  checkpoint(shard: number): Checkpoint;
}

/** An arity without a limit. The parser limits the arguments of every command. */
export const many = Infinity;

/** Asks the replica. The reply is the result alone, as in Redis. */
export function ask(op: Op): Ask {
  return { kind: 'ask', op, answer: ({ result }) => replyOf(result) };
}

/** Removes `SHARD n` from the end of `words`; without it `shard` is 0. Null if there is no shard n. */
export function takeShard(
  words: readonly string[],
  { shards }: ServedNode,
): { readonly shard: number; readonly rest: readonly string[] } | null {
  if (words.at(-2)?.toUpperCase() !== 'SHARD') return { shard: 0, rest: words };
  const shard = parseCount(words.at(-1)!, shards - 1);
  return shard === null ? null : { shard, rest: words.slice(0, -2) };
}

export const noSuchShard = error('ERR no such shard');

/** A whole number from 0 to `max`, or null. */
export function parseCount(text: string, max = Number.MAX_SAFE_INTEGER): number | null {
  const count = /^\d{1,16}$/.test(text) ? Number(text) : NaN;
  return count <= max ? count : null;
}
