import { protocols } from '../../../src/cluster/proxy/protocols.ts';
import type { Commit } from '../../../src/model/commit.ts';
import { encodeCommand } from '../../../src/node/process/resp-writer.ts';
import type { Conversation, ConversationHost, PendingCommit } from '../../../src/wire/conversation.ts';
import { OneCommit } from '../one-commit.ts';

/** Commands from lines whose words have no spaces. */
export function commands(...lines: readonly string[]): string {
  return lines.map((line) => encodeCommand(line.split(' '), 'latin1')).join('');
}

/** A conversation, and all that it has sent and reported. Bytes are latin1 text. */
export class Transcript implements ConversationHost {
  readonly conversation: Conversation = protocols.resp(this);
  readonly commits: Commit[] = [];
  wantsCommits = true;
  atServer = '';
  atClient = '';
  aside: string | null | undefined;
  /** The number of the commit whose reply a trap takes. */
  trapped = 0;
  readonly #inFlight = new OneCommit();

  client(text: string): void {
    if (this.aside === undefined) this.conversation.fromClient(Buffer.from(text, 'latin1'));
    else this.atServer += text;
  }

  server(text: string): void {
    if (this.aside === undefined) this.conversation.fromServer(Buffer.from(text, 'latin1'));
    else this.atClient += text;
  }

  toServer(bytes: Uint8Array): void {
    this.atServer += Buffer.from(bytes).toString('latin1');
  }

  toClient(bytes: Uint8Array): void {
    this.atClient += Buffer.from(bytes).toString('latin1');
  }

  beginCommit(commit: Commit): PendingCommit {
    return this.#inFlight.begin(() => this.commits.push(commit) !== this.trapped);
  }

  passBlocking(commit: Commit, part: 'request' | 'reply'): boolean {
    return part === 'request' || this.beginCommit(commit).succeed();
  }

  noteUnread(): void {}

  stepAside(reason: string | null): void {
    this.aside = reason;
  }
}
