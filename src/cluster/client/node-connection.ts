/**
 * The contract for talking to one node, and helpers that read its responses. Each engine translates an operation such as
 * `{ kind: 'put', key: 'x', value: '1' }` into its own protocol, so the callers know only operations and results.
 */
import { assert } from '../../lib/assert.ts';
import { parseContext } from '../../replication/causality/context.ts';
import {
  namedKeys,
  type Outcome,
  type ReadOp,
  type Request,
  type Result,
  type WriteOp,
} from '../../replication/requests/request.ts';
import { shardOf } from '../../replication/shard.ts';
import { errorOfOutcome, ReplabError } from '../control/errors/errors.ts';
import type { Unanswered } from '../servers/drivers/unanswered.ts';
import type { ErrorFacts, OnlyFacts, RequestFact } from '../control/errors/facts.ts';

export interface NodeConnection {
  /** Never rejects. If no response comes in `withinMs`, the connection ends, so that a late one reaches no client. */
  ask(op: ClientOp, parts: RequestParts, withinMs: number): Promise<Exchange>;
  /** Ends the connection. Operations that still wait for a response end as `lost`. */
  close(): void;
}

/** The reads that clients make. */
export type ClientRead = Extract<
  ReadOp,
  { readonly kind: 'get' | 'scan' | 'versions' | 'scan-versions' | 'hints' | 'query' | 'tables' }
>;

export type ClientOp = WriteOp | ClientRead;

/** The parts of a request besides the operation. */
export interface RequestParts extends Pick<
  Request,
  'client' | 'seq' | 'epochSeen' | 'local' | 'after' | 'waitMs' | 'level' | 'replicas' | 'context'
> {
  /** The shard of an operation without a key, and of the positions in `after`; 0 if absent. */
  readonly shard?: number;
}

/** The end of one request: the node's response (`answer`), which may be a refusal, or the reason why there is none. */
export type Exchange =
  | {
      readonly type: 'answer';
      readonly outcome: Outcome;
      /** The address at which this client reaches the leader that a refusal names. */
      readonly leaderAddress: string | null;
    }
  | Unanswered;

export type OkAnswer = Extract<Outcome, { readonly type: 'ok' }>;

export function isDone(exchange: Exchange): exchange is Exchange & { readonly outcome: OkAnswer } {
  return exchange.type === 'answer' && exchange.outcome.type === 'ok';
}

/** The keys that an operation names. */
export function keysOf(op: ClientOp): readonly string[] {
  return namedKeys(op) ?? [];
}

/** The shard that an operation goes to. Nodes refuse an operation whose keys are in several shards. */
export function shardOfOp(op: ClientOp, shards: number): number {
  const [key] = keysOf(op);
  return key === undefined ? 0 : shardOf(key, shards);
}

/** The result of an operation, which must be of this kind. */
export function resultAs<K extends Result['kind']>(
  kind: K,
  { result }: { readonly result: Result },
): Extract<Result, { readonly kind: K }> {
  if (result.kind === kind) return result as Extract<Result, { readonly kind: K }>;
  throw new ReplabError('internal', { message: `a node answered '${result.kind}' instead of '${kind}'` });
}

/** The siblings (concurrent values) in a response, the oldest first; null if a key of this mode has one value. */
export function siblingsIn({ result }: { readonly result: Result }): readonly string[] | null {
  return result.kind === 'siblings' ? result.values : null;
}

/** The value that a read shows; of several siblings the last, as a client of Redis sees it. */
export function valueIn(answer: { readonly result: Result }): string | null {
  if (answer.result.kind === 'siblings') return answer.result.values.at(-1) ?? null;
  return resultAs('value', answer).value;
}

/** The error for an operation that a node refused, or whose outcome it does not know. */
export function errorOfFailure<Given>(outcome: Outcome, given: OnlyFacts<Given, RequestFact>): ReplabError {
  const facts: ErrorFacts<RequestFact> = given;
  // This node knows no leader, but another node may know one.
  if (outcome.type === 'refused' && outcome.code === 'no-leader')
    return new ReplabError('leader-unknown', facts);
  const error = errorOfOutcome(outcome, facts);
  assert(error !== null, 'an operation that was done is no failure');
  return error;
}

/** The value, or a list of the siblings; null if there is none. */
export function showValues(values: readonly string[]): string | readonly string[] | null {
  return values.length > 1 ? values : (values[0] ?? null);
}

/** True if a deletion left values that its client has not seen. The context of the response lists them as `hidden`. */
export function leavesValues(op: WriteOp, { context = '' }: Pick<OkAnswer, 'context'>): boolean {
  return (parseContext(keysOf(op)[0]!.toWellFormed(), context)?.hidden.length ?? 0) > 0;
}
