/**
 * A client's connection to a node that runs the user's program. It exchanges JSON lines with the node's port in the supervisor.
 * An error reply of the program becomes an outcome: `refused` if Maelstrom defines its code as definite, and otherwise `unknown`.
 */
import { connect, type Socket } from 'node:net';
import type { KnownValues, MessageExchange, Messenger } from '../../cluster/client/engine-access.ts';
import { connectionEndings, type Unanswered } from '../../cluster/servers/drivers/unanswered.ts';
import { parseExactJson } from '../../lib/exact-json.ts';
import { definiteErrors, type Body } from '../../model/message-body.ts';
import type { Outcome } from '../../replication/requests/request.ts';
import type { PortAnswer, PortLine } from './client-wire.ts';
import { readLines } from './lines.ts';
import { programLimits } from './protocol.ts';
import { quoteStart } from '../../lib/controls.ts';

/** The connection opens with its first request, and again after it has ended. */
export class ProgramMessenger implements Messenger {
  readonly #address: string;
  readonly #password: string;
  readonly #waiting = new Map<number, (answer: PortAnswer | Unanswered) => void>();
  #socket: Socket | null = null;
  #lastId = 0;

  constructor(address: string, password: string) {
    this.#address = address;
    this.#password = password;
  }

  /** `as` names the user who sends. */
  async send(body: Body, as: string | undefined, withinMs: number): Promise<MessageExchange> {
    const answer = await this.#ask({ body, as }, withinMs);
    if ('type' in answer) return answer;
    if ('mistake' in answer) return reportMistake(answer.mistake);
    const { body: reply } = answer as { readonly body: Body };
    return reply.type === 'error'
      ? { type: 'answer', outcome: toOutcome(reply), leaderAddress: null, code: reply.code as number }
      : { type: 'reply', body: reply };
  }

  /** The values that replab knows of the node. The program gets no message for this. */
  async poll(withinMs: number): Promise<KnownValues | Unanswered> {
    const answer = await this.#ask({ isLook: true }, withinMs);
    return 'type' in answer ? answer : (answer as { readonly known: KnownValues }).known;
  }

  close(): void {
    this.#end({ type: 'lost', detail: connectionEndings.byClient });
  }

  #ask(request: object, withinMs: number): Promise<PortAnswer | Unanswered> {
    if (withinMs <= 0) return Promise.resolve({ type: 'late' });
    this.#lastId += 1;
    const id = this.#lastId;
    this.#socket ??= this.#connect();
    this.#socket.write(`${JSON.stringify({ id, ...request })}\n`);
    return new Promise((resolve) => {
      const settle = (answer: PortAnswer | Unanswered): void => {
        clearTimeout(timer);
        this.#waiting.delete(id);
        resolve(answer);
      };
      const timer = setTimeout(() => {
        settle({ type: 'silent' });
        this.#end({ type: 'lost', detail: connectionEndings.lateReply });
      }, withinMs);
      this.#waiting.set(id, settle);
    });
  }

  #connect(): Socket {
    const [host, port] = this.#address.split(':');
    const socket = connect({ host, port: Number(port), noDelay: true });
    socket.write(`${this.#password}\n`);
    let isConnected = false;
    socket.on('connect', () => (isConnected = true));
    // 'close' follows each error.
    socket.on('error', () => {});
    socket.on('close', () => {
      if (this.#socket === socket)
        this.#end({ type: isConnected ? 'lost' : 'unreachable', detail: connectionEndings.byNode });
    });
    // The reply to `poll` can be much longer than the program's own line: it adds quotes, and an age for each value.
    readLines(socket, 8 * programLimits.lineBytes, {
      onLine: (line) => {
        const answer = parseExactJson(line) as PortLine;
        this.#waiting.get(answer.id)?.(answer);
      },
      onTooLong: () => socket.destroy(),
    });
    return socket;
  }

  #end(why: Unanswered): void {
    const socket = this.#socket;
    this.#socket = null;
    if (socket?.readyState === 'open') socket.resetAndDestroy();
    else socket?.destroy();
    for (const settle of this.#waiting.values()) settle(why);
  }
}

export function reportMistake(detail: string): Extract<MessageExchange, { readonly type: 'answer' }> {
  return {
    type: 'answer',
    outcome: { type: 'unknown', code: 'program-mistake', detail },
    leaderAddress: null,
  };
}

function toOutcome({ code, text }: Body): Outcome {
  const meaning = definiteErrors[code as number];
  const words = typeof text === 'string' ? `: ${quoteStart(text)}` : '';
  return meaning === undefined
    ? { type: 'unknown', code: 'program-unsure', detail: `error ${code as number}${words}` }
    : { type: 'refused', code: 'program-refused', detail: `error ${code as number} (${meaning})${words}` };
}
