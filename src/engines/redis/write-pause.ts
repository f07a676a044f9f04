/**
 * Finds out whether `CLIENT PAUSE 60000 WRITE` is in force, which INFO does not say. The pause also holds back every script,
 * because a script may write. So an empty script, which changes nothing, serves as the test.
 */
import { within } from '../../cluster/os/poll.ts';
import type { ServerView } from '../../cluster/servers/server.ts';
import type { WriteRefusal } from '../../replication/single-leader/servers/status.ts';
import { RedisLine } from './connection.ts';
import { parseRedisInfo, type RedisInfo } from './info.ts';

const replyWaitMs = 50;

export class WritePause {
  readonly #isAttached: boolean;
  readonly #statusLine: RedisLine;
  /** A connection of its own, because the test waits for as long as the pause lasts. */
  readonly #testLine: RedisLine;
  #pendingTest: Promise<unknown> | null = null;
  /** The user may run no script. Each further test would add to the server's ACL log. */
  #isDenied = false;

  constructor(view: ServerView, statusLine: RedisLine) {
    this.#isAttached = view.isAttached;
    this.#statusLine = statusLine;
    this.#testLine = new RedisLine(view.endpoint);
  }

  /** A user's own server is tested only while one of its clients waits. */
  async find(info: RedisInfo): Promise<WriteRefusal | undefined> {
    if (this.#isDenied || (this.#isAttached && !hasBlockedClients(info))) return undefined;
    // A server that has reached `maxclients` must still get a status.
    const connection = await within(this.#testLine.connect(), replyWaitMs).catch(() => null);
    if (connection === null) return undefined;

    this.#pendingTest ??= connection
      .send(['EVAL', '', '0'])
      .then(([reply]) => (this.#isDenied = reply!.kind === 'error' && reply!.text.startsWith('NOPERM')))
      .catch(() => null)
      .finally(() => (this.#pendingTest = null));
    await within(this.#pendingTest, replyWaitMs);
    if (this.#pendingTest === null) return undefined;

    // A server that is only slow answers the test before this later request.
    const later = parseRedisInfo(await this.#statusLine.call(['INFO', 'clients']));
    if (this.#pendingTest === null || !hasBlockedClients(later)) return undefined;
    return { why: 'writes paused', clause: 'is under CLIENT PAUSE', isBlocking: true };
  }

  close(): void {
    this.#testLine.close();
  }
}

function hasBlockedClients(info: RedisInfo): boolean {
  return Number(info.get('blocked_clients')) > 0;
}
