/** Converts the RESP replies of the built-in nodes into results. `connection.ts` sends the commands. */
import { unreachable } from '../../lib/assert.ts';
import { parseHolders } from '../../node/process/resp-outcome.ts';
import type { RespValue } from '../../node/process/resp-value.ts';
import { parsePosition } from '../../replication/log/position.ts';
import type { HeldHint, Outcome, Result, Version } from '../../replication/requests/request.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import type { ClientOp } from '../../cluster/client/node-connection.ts';
import { pairsOf } from '../../wire/resp/value.ts';

/** `[position, copies, result]`, and then the context and the nodes that took part, if the mode has these. */
export function readOkReply(op: ClientOp, value: RespValue): Outcome {
  const [at, copies, result, context, holders] = itemsOf(value);
  const position = parsePosition(textOfReply(at));
  if (position === null || result === undefined) throw garbled(value);
  return {
    type: 'ok',
    at: position,
    copies: numberOf(copies),
    result: readResult(op, result),
    ...(context === undefined
      ? {}
      : { context: textOfReply(context), ...parseHolders(textOfReply(holders)) }),
  };
}

function readResult(op: ClientOp, value: RespValue): Result {
  switch (op.kind) {
    case 'get':
    case 'edit':
      return siblingsOf(value) ?? { kind: 'value', value: textOrNull(value) };
    case 'put':
      return siblingsOf(value) ?? { kind: 'written' };
    case 'del':
      return { kind: 'count', count: numberOf(value) };
    case 'incr':
      return { kind: 'integer', value: textOfReply(value) };
    case 'cas': {
      const [swapped, held] = itemsOf(value);
      return { kind: 'cas', swapped: numberOf(swapped) === 1, value: textOrNull(held) };
    }
    case 'scan': {
      const { more, pairs } = readPage(value);
      return { kind: 'page', pairs, more };
    }
    case 'scan-versions': {
      const { more, pairs, last } = readPage(value);
      return {
        kind: 'version-page',
        rows: pairs,
        more,
        ...(last && { floors: JSON.parse(textOfReply(last)) as Record<number, string> }),
      };
    }
    case 'sql':
    case 'query':
    case 'tables':
      return JSON.parse(textOfReply(value)) as Result;
    case 'hints':
      return { kind: 'hints', hints: JSON.parse(textOfReply(value)) as HeldHint[] };
    case 'versions':
      return { kind: 'replicas', replicas: itemsOf(value).map(readReplica) };
    default:
      return unreachable(op);
  }
}

/** If the mode keeps siblings, the reply has an array in place of a value. */
function siblingsOf(value: RespValue): Result | null {
  return value.kind === 'array' ? { kind: 'siblings', values: value.items.map(textOfReply) } : null;
}

/** `[1 if there are more, key, text, key, text, …]`, and possibly a last item. */
function readPage(value: RespValue) {
  const [more, ...flat] = itemsOf(value);
  return {
    more: numberOf(more) === 1,
    last: flat.length % 2 === 1 ? flat.at(-1) : undefined,
    pairs: pairsOf(flat).map(([key, text]) => [textOfReply(key), textOfReply(text)] as const),
  };
}

/** `[node, [position, value, position, value, …]]`; null in place of the versions: the replica did not answer. */
function readReplica(value: RespValue) {
  const [node, versions] = itemsOf(value);
  if (versions?.kind === 'null') return { node: textOfReply(node), versions: null };
  return {
    node: textOfReply(node),
    versions: pairsOf(itemsOf(versions)).map(([at, text]): Version => {
      const position = parsePosition(textOfReply(at));
      if (position === null) throw garbled(value);
      return { at: position, value: textOrNull(text) };
    }),
  };
}

export function readJsonItems(value: RespValue): readonly unknown[] {
  return itemsOf(value).map((item) => JSON.parse(textOfReply(item)) as unknown);
}

function itemsOf(value: RespValue | undefined): readonly RespValue[] {
  if (value?.kind !== 'array') throw garbled(value);
  return value.items;
}

function numberOf(value: RespValue | undefined): number {
  if (value?.kind !== 'integer') throw garbled(value);
  return Number(value.value);
}

export function textOfReply(value: RespValue | undefined): string {
  const text = textOrNull(value);
  if (text === null) throw garbled(value);
  return text;
}

function textOrNull(value: RespValue | undefined): string | null {
  if (value?.kind === 'bulk' || value?.kind === 'simple') return value.text;
  if (value?.kind === 'integer') return value.value;
  if (value?.kind === 'null') return null;
  throw garbled(value);
}

function garbled(value: RespValue | undefined): ReplabError {
  return new ReplabError('internal', {
    message: `a node answered ${JSON.stringify(value ?? null).slice(0, 200)}`,
  });
}
