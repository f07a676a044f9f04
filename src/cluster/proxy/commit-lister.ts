import type { CommitList, SeenCommit } from '../../model/commit.ts';
import type { CommitListener, CommitWatch } from '../../wire/commit-watch.ts';
import { UnreadTally } from '../../wire/unread-tally.ts';
import { maxControlLineBytes } from '../control/message.ts';

/** The list travels in one line of the control socket. */
const mostBytes = maxControlLineBytes - 128 * 1024;

/** Lists the commits of all links between `start` and `stop`. */
export class CommitLister implements CommitListener {
  readonly #watch: CommitWatch;
  unread = new UnreadTally();
  #commits: SeenCommit[] = [];
  #unlisted = 0;
  #bytes = 0;

  constructor(watch: CommitWatch) {
    this.#watch = watch;
  }

  start(): void {
    this.stop();
    this.#watch.add(this);
  }

  stop(): CommitList {
    const list = { commits: this.#commits, unlisted: this.#unlisted, unread: this.unread.view() };
    this.#watch.remove(this);
    this.unread = new UnreadTally();
    this.#commits = [];
    this.#unlisted = 0;
    this.#bytes = 0;
    return list;
  }

  noteCommit(commit: SeenCommit): void {
    this.#bytes += Buffer.byteLength(JSON.stringify(commit)) + 1;
    if (this.#bytes <= mostBytes) this.#commits.push(commit);
    else this.#unlisted += 1;
  }
}
