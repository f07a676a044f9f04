/**
 * Matches the replies of the user's programs with the open requests of clients. The client c3 sends
 * `{ type: 'read', msg_id: 5 }`, and any node may print a message to `dest: 'c3'` with `{ type: 'read_ok', in_reply_to: 5 }`.
 */
import type { Body } from '../../model/message-body.ts';
import type { PortAnswer } from './client-wire.ts';
import type { Envelope } from './protocol.ts';
import { quoteStart } from '../../lib/controls.ts';

/** A client as programs see it. Its name is `c` and a number. */
export interface ProgramClient {
  readonly name: string;
  lastId: number;
  /** The `token` of its latest reply that had one. It goes along with each request. */
  token?: unknown;
}

interface OpenRequest {
  readonly client: ProgramClient;
  readonly body: Body;
  answer(answer: PortAnswer): void;
}

const maxUsers = 10_000;

export function isClientName(name: string): boolean {
  return /^c\d+$/.test(name);
}

/**
 * The clients of all nodes, and their open requests. They belong to the cluster, because a node may forward a request
 * with the client's name in `src`, and another node then replies.
 */
export class ProgramClients {
  #count = 0;
  readonly #users = new Map<string, ProgramClient>();
  /** By the client's name, and then by `msg_id`. */
  readonly #open = new Map<string, Map<unknown, OpenRequest>>();

  /** A user with a name is the same client at every node. */
  findClient(user?: string): ProgramClient {
    const known = user === undefined ? undefined : this.#users.get(user);
    if (known !== undefined) return known;
    const client = { name: `c${this.#count}`, lastId: 0 };
    this.#count += 1;
    if (user !== undefined) this.#users.set(user, client);
    if (this.#users.size > maxUsers) this.#users.delete(this.#users.keys().next().value!);
    return client;
  }

  /** After a reset, the tokens of users name data that no longer exist. */
  forgetUsers(): void {
    this.#users.clear();
  }

  /** Returns the body to send, and a function that gives the request up. */
  open(request: OpenRequest): { readonly body: Body; readonly close: () => void } {
    const { client } = request;
    client.lastId += 1;
    const id = client.lastId;
    this.#open.getOrInsertComputed(client.name, () => new Map()).set(id, request);
    const { token } = client;
    const body = { ...request.body, ...(token !== undefined && { token }), msg_id: id };
    return { body, close: () => this.#close(client.name, id) };
  }

  /** Takes a message to a client, and ignores a late reply. Returns what is wrong with it, as `it answered …`, or null. */
  takeReply({ dest, body }: Envelope, line: string): string | null {
    const requests = this.#open.get(dest) ?? new Map<unknown, OpenRequest>();
    const hasReplyType = ({ body: { type } }: OpenRequest): boolean =>
      body.type === 'error' || body.type === `${type as string}_ok`;

    // An id is possible if the client has used it, even for a request that is closed by now. That is a late reply.
    const repliedId = body.in_reply_to;
    const isPossibleId =
      typeof repliedId === 'number' &&
      [...requests.values()].every(({ client }) => repliedId <= client.lastId);
    // A missing or impossible id is a mistake. It is reported to the first open request that the reply's type fits.
    const [id, request] = isPossibleId
      ? [repliedId, requests.get(repliedId)]
      : ([...requests].find(([, open]) => hasReplyType(open)) ?? []);
    if (request === undefined) return null;

    this.#close(dest, id);
    const mistake = findReplyMistake({ ...request.body, msg_id: id }, body, hasReplyType(request));
    if (mistake === null && body.token !== undefined) request.client.token = body.token;
    const clause = mistake && `${mistake}: ${quoteStart(line)}`;
    request.answer(clause === null ? { body } : { mistake: clause });
    return clause;
  }

  #close(name: string, id: unknown): void {
    const requests = this.#open.get(name);
    requests?.delete(id);
    if (requests?.size === 0) this.#open.delete(name);
  }
}

function findReplyMistake(request: Body, reply: Body, hasRightType: boolean): string | null {
  const type = request.type as string;
  if (reply.in_reply_to !== request.msg_id) {
    const wrong = reply.in_reply_to === undefined ? 'without' : 'with a wrong';
    return `it answered \`${type}\` ${wrong} "in_reply_to", which must be the "msg_id" of the request`;
  }
  if (!hasRightType) return `it answered \`${type}\` with another type than \`${type}_ok\` or \`error\``;
  if (reply.type === 'error' && typeof reply.code !== 'number')
    return `it answered \`${type}\` with an error that has no number in "code"`;
  return null;
}
