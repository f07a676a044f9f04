/**
 * Turns a failed exchange (one request to a node, with its response or the reason why there is none) into an error for the
 * user. What matters most is whether a write may have happened. `late` and `unreachable` sent nothing, so their errors are
 * definite. After `silent` and `lost` the outcome is unknown. An error that the node itself has sent keeps its code.
 */
import { unreachable } from '../../lib/assert.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { ReplabError, hasErrorCode } from '../control/errors/errors.ts';
import { errorOfFailure, type Exchange } from './node-connection.ts';
import type { ClusterKind } from '../servers/kind.ts';
import { describeLimit, type ErrorFacts, type OnlyFacts, type RequestFact } from '../control/errors/facts.ts';
import { replaceCluster } from '../control/errors/error-definition.ts';

/** `given` has the details for the error's message, such as cluster, node and key. */
export function errorOfExchange<Given>(
  exchange: Exchange,
  given: OnlyFacts<Given, RequestFact>,
  withinMs: number,
): ReplabError {
  const facts: ErrorFacts<RequestFact> = given;
  switch (exchange.type) {
    case 'late':
      return new ReplabError('not-sent', { ...facts, within: formatDuration(withinMs) });
    case 'silent':
      return new ReplabError('no-answer', { ...facts, within: formatDuration(withinMs) });
    case 'lost':
      return new ReplabError('connection-lost', {
        ...facts,
        detail: exchange.detail,
        ...pickServerError(exchange),
      });
    case 'unreachable':
      return new ReplabError('node-down', { ...facts, state: null, ...pickServerError(exchange) });
    case 'answer':
      return errorOfFailure(exchange.outcome, facts);
    default:
      return unreachable(exchange);
  }
}

/** A read changes nothing, so its error is definite even if the node did not answer. */
export function errorOfRead<Given extends { readonly node: NodeId }>(
  exchange: Exchange,
  given: OnlyFacts<Given, RequestFact>,
  withinMs: number,
): ReplabError {
  const facts: ErrorFacts<RequestFact> = given;
  if (exchange.type === 'answer') return errorOfFailure(exchange.outcome, { ...facts, reads: true });
  if (exchange.type !== 'silent' && exchange.type !== 'late')
    return new ReplabError('node-down', { ...facts, state: null, ...pickServerError(exchange) });
  const what = `Reading from ${facts.node}`;
  return new ReplabError('timeout', { ...facts, what, ...describeLimit(withinMs) });
}

function pickServerError({ serverError }: { readonly serverError?: string }) {
  return serverError === undefined ? {} : { serverError };
}

/** Why a node could not be read, as a clause. */
export function explainUnread(error: ReplabError): string {
  const { code, facts, message } = error;
  if (hasErrorCode(error, 'node-silent') && error.facts.state === 'paused') return 'it is paused';
  if (code === 'node-silent' && facts.isSlow === true)
    return 'the read did not end in time; `--timeout` allows more';
  const isAway = code === 'node-down' || code === 'node-silent';
  const reason = isAway ? facts['serverError'] : (facts['detail'] ?? message);
  return reason === undefined ? 'it does not answer' : `it gives an error: ${reason}`;
}

/** The error for a feature that needs an ability which the engine lacks. `what` is the subject of a sentence. */
export function unsupportedByEngine(
  { name, kind }: { readonly name: string; readonly kind: ClusterKind },
  what: string,
  advice = replaceCluster({ cluster: name }, 'the built-in nodes'),
): ReplabError {
  const detail = `${what} needs the built-in nodes, and ${name} runs ${kind.engine.title}`;
  return new ReplabError('unsupported', { cluster: name, detail, advice });
}
