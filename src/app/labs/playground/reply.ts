/** The answers to commands, with the sentences of replab's own errors. */
import {
  errorTable,
  refusedCodes,
  unknownCodes,
  type ErrorCode,
} from '../../../cluster/control/errors/error-table.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Outcome } from '../../../replication/requests/request.ts';
import type { Promoted } from '../../../replication/single-leader/operator/promotion-plan.ts';
import type { ClientCommand } from './command.ts';

export interface Reply {
  /** `refused`: it did not happen. `unknown`: it may have happened. */
  readonly type: Outcome['type'];
  /** `ok`, the value that was read, `refused` or `unknown`. */
  readonly text: string;
  /** The sentence of the error; null for `ok`. */
  readonly why: string | null;
}

/** A write or a read. `invoked` and `completed` give the order of all calls and answers, as the lines of a history do. */
export interface ClientCall {
  readonly step: number;
  readonly command: ClientCommand;
  readonly node: NodeId;
  /** The values that the node had before. */
  readonly before: readonly string[];
  readonly invoked: number;
  completed: number | null;
  /** Null while the client waits, and if the node died before it answered. */
  outcome: Outcome | null;
  /** The values that a read has returned. */
  values: readonly string[];
}

export const done: Reply = { type: 'ok', text: 'ok', why: null };

export function refuse(why: string): Reply {
  return { type: 'refused', text: 'refused', why };
}

/** The first sentence of an error. It needs only a few of the error's facts. */
export function quoteError(code: ErrorCode, facts: object = {}): string {
  return errorTable[code].what(facts as never);
}

export function listValues(outcome: Outcome | null): readonly string[] {
  const result = outcome?.type === 'ok' ? outcome.result : null;
  if (result?.kind === 'siblings') return result.values;
  return result?.kind === 'value' && result.value !== null ? [result.value] : [];
}

export function formatValues(values: readonly string[]): string {
  return values.join(' | ') || 'nothing';
}

/** Hebrew, Arabic and their neighbours in Unicode. */
const rightToLeft = /[\u0590-\u08FF\uFB1D-\uFDFF\uFE70-\uFEFC]/;

/** A value as it stands in a sentence. Without the isolates, right-to-left text would reorder the words around it. */
export function quoteValue(value: string): string {
  return rightToLeft.test(value) ? `"\u2068${value}\u2069"` : `"${value}"`;
}

/** `"milk" and "eggs"`. */
export function quoteValues(values: readonly string[]): string {
  return values.length === 0 ? 'no value' : joinWithAnd(values.map(quoteValue));
}

export function replyToClient({ command, node, outcome, values }: ClientCall): Reply {
  const facts = { node, reads: command.kind === 'get' };
  if (outcome?.type === 'ok') return facts.reads ? { ...done, text: formatValues(values) } : done;
  if (outcome?.type === 'refused') return refuse(quoteError(refusedCodes[outcome.code], facts));

  const why = quoteError(outcome === null ? 'connection-lost' : unknownCodes[outcome.code], facts);
  return facts.reads ? refuse(why) : { type: 'unknown', text: 'unknown', why };
}

/** `node`: the one that should lead; null if a failover has found none. */
export function replyToPromotion(result: Promoted, node: NodeId | null): Reply {
  if (result.type === 'promoted' || result.type === 'led-already') return done;
  const codes = { silent: 'node-silent', 'not-taken': 'not-taken-over', cancelled: 'interrupted' } as const;
  const code = result.type in codes ? codes[result.type as keyof typeof codes] : (result.type as ErrorCode);
  const ahead = result.type === 'behind' ? result.ahead.id : null;
  return refuse(quoteError(code, { ...result, node, ahead }));
}
