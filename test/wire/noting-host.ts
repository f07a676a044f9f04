import type { Commit } from '../../src/model/commit.ts';
import { OneCommit } from './one-commit.ts';

/** A host that notes all that its conversation does. */
export class NotingHost {
  wantsCommits = true;
  trap: { readonly loses: 'request' | 'reply'; readonly nth: number } | null = null;
  hasFired = false;
  aside: string | null | undefined;
  readonly commits: Commit[] = [];
  readonly unread: string[] = [];
  readonly sent: Uint8Array[] = [];
  readonly received: Uint8Array[] = [];
  readonly #inFlight = new OneCommit();

  toServer = (bytes: Uint8Array) => void this.sent.push(bytes);
  toClient = (bytes: Uint8Array) => void this.received.push(bytes);
  noteUnread = (reason: string) => void this.unread.push(reason);
  stepAside = (reason: string | null) => void (this.aside = reason);
  wouldLoseRequest = () => this.trap?.loses === 'request' && this.trap.nth === this.commits.length + 1;
  passBlocking = (commit: Commit) => this.commits.push(commit) > 0;

  beginCommit(commit: Commit) {
    const loses = this.trap?.nth === this.commits.length + 1 ? this.trap.loses : null;
    this.hasFired = loses === 'request';
    const succeed = (transaction?: string) => {
      this.commits.push(transaction === undefined ? commit : { ...commit, transaction });
      this.hasFired = loses === 'reply';
      return !this.hasFired;
    };
    return this.hasFired ? null : this.#inFlight.begin(succeed);
  }

  get outcome() {
    const { commits, unread, aside, hasFired } = this;
    const [sent, received] = [this.sent, this.received].map((parts) =>
      Buffer.concat(parts).toString('latin1'),
    );
    return { commits, unread, aside, hasFired, sent, received };
  }
}
