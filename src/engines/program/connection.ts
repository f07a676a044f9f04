import type { MessageExchange } from '../../cluster/client/engine-access.ts';
import type {
  ClientOp,
  Exchange,
  NodeConnection,
  RequestParts,
} from '../../cluster/client/node-connection.ts';
import { decodeText, encodeText, errorCodes, type Body } from '../../model/message-body.ts';
import { zeroPosition } from '../../replication/log/position.ts';
import type { KeyWriteOp, Result } from '../../replication/requests/request.ts';
import { ProgramMessenger, reportMistake } from './messenger.ts';
import { quoteStart } from '../../lib/controls.ts';
import { formatJson } from '../../lib/exact-json.ts';

/**
 * Sends `get`, `put` and `cas` to a node that runs the user's program, as the requests of Maelstrom's workload lin-kv: `put
 * x 1` becomes `{ type: 'write', key: 'x', value: 1 }`.
 */
export class ProgramConnection implements NodeConnection {
  readonly #messenger: ProgramMessenger;

  constructor(address: string, password: string) {
    this.#messenger = new ProgramMessenger(address, password);
  }

  async ask(op: ClientOp, { client }: RequestParts, withinMs: number): Promise<Exchange> {
    const endMs = performance.now() + withinMs;
    const send = (body: Body): Promise<MessageExchange> =>
      this.#messenger.send(body, client, endMs - performance.now());
    if (op.kind === 'get') return await read(op.key, send);
    if (op.kind === 'cas') return await compareAndSet(op, send);
    if (op.kind !== 'put') return refuse(`your program gets only read, write and cas, and no \`${op.kind}\``);
    const exchange = await send({ type: 'write', key: encodeText(op.key), value: encodeText(op.value) });
    return exchange.type === 'reply' ? succeed({ kind: 'written' }) : exchange;
  }

  close(): void {
    this.#messenger.close();
  }
}

type Send = (body: Body) => Promise<MessageExchange>;

async function read(key: string, send: Send): Promise<Exchange> {
  const exchange = await send({ type: 'read', key: encodeText(key) });
  if (exchange.type !== 'reply')
    return hasCode(exchange, errorCodes.noSuchKey) ? succeed({ kind: 'value', value: null }) : exchange;
  const { value } = exchange.body;
  if (value === undefined)
    return reportMistake(`it answered \`read\` without "value": ${quoteStart(formatJson(exchange.body))}`);
  return succeed({ kind: 'value', value: value === null ? null : decodeText(value) });
}

/** The error of a failed `cas` does not name the value that the key has, so a read follows it. */
async function compareAndSet(
  { key, expected, value }: Extract<KeyWriteOp, { readonly kind: 'cas' }>,
  send: Send,
): Promise<Exchange> {
  if (expected === null || value === null)
    return refuse('the `cas` of your program needs an old value and a new one');
  const exchange = await send({
    type: 'cas',
    key: encodeText(key),
    from: encodeText(expected),
    to: encodeText(value),
  });
  if (exchange.type === 'reply') return succeed({ kind: 'cas', swapped: true, value });
  if (hasCode(exchange, errorCodes.noSuchKey)) return succeed({ kind: 'cas', swapped: false, value: null });
  if (!hasCode(exchange, errorCodes.wrongOldValue)) return exchange;
  const now = await read(key, send);
  if (now.type !== 'answer' || now.outcome.type !== 'ok' || now.outcome.result.kind !== 'value')
    return exchange;
  return succeed({ kind: 'cas', swapped: false, value: now.outcome.result.value });
}

function hasCode(exchange: MessageExchange, code: number): boolean {
  return exchange.type === 'answer' && exchange.code === code;
}

/** replab cannot know which nodes have stored a write, not even the one that has answered. So `copies` is 0. */
function succeed(result: Result): Exchange {
  return {
    type: 'answer',
    outcome: { type: 'ok', at: zeroPosition, copies: 0, result },
    leaderAddress: null,
  };
}

function refuse(detail: string): Exchange {
  return { type: 'answer', outcome: { type: 'refused', code: 'unsupported', detail }, leaderAddress: null };
}
