import { unreachable } from '../../lib/assert.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { ReplabError } from '../control/errors.ts';
import type { Facts } from '../control/message.ts';
import { errorOfFailure, type Exchange } from './speech.ts';

export function errorOfExchange(exchange: Exchange, facts: Facts, withinMs: number): ReplabError {
  switch (exchange.type) {
    case 'late':
      return new ReplabError('not-sent', { ...facts, within: formatDuration(withinMs) });
    case 'silent':
      return new ReplabError('no-answer', { ...facts, within: formatDuration(withinMs) });
    case 'lost':
      return new ReplabError('connection-lost', { ...facts, detail: exchange.detail });
    case 'unreachable':
      return new ReplabError('node-down', { ...facts, state: null });
    case 'answer':
      return errorOfFailure(exchange.outcome, facts);
    default:
      return unreachable(exchange);
  }
}

/** A read changes nothing, so its error is definite even if the node did not answer. */
export function errorOfRead(
  exchange: Exchange,
  facts: Facts & { readonly node: NodeId },
  withinMs: number,
): ReplabError {
  if (exchange.type === 'answer') return errorOfFailure(exchange.outcome, { ...facts, reads: true });
  if (exchange.type !== 'silent' && exchange.type !== 'late')
    return new ReplabError('node-down', { ...facts, state: null });
  const what = `Reading from ${facts.node}`;
  return new ReplabError('timeout', { ...facts, what, within: formatDuration(withinMs) });
}
