import { setTimeout as wait } from 'node:timers/promises';
import { hasProc } from '../../../../cluster/os/proc.ts';
import { hasExited } from '../../../../cluster/os/process-identity.ts';
import {
  fetchProcessTable,
  readProcessTable,
  type ProcessRow,
} from '../../../../cluster/os/process-table.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import { pollUntil } from '../../../../cluster/os/poll.ts';
import { guardGroup, type GuardedGroup } from './group-guard.ts';
import type { ProgramProcess } from './restricted-spawn.ts';

/**
 * With `group` and `session`, the program stays in the process group of replab, because only that group may read the terminal.
 * A child that leaves the scope counts as a daemon, such as that of a build tool, and is meant to stay. With `own-group`, the
 * program has no terminal, its daemons end with it, and it cannot outlive replab. `server` adds regular polls, which know
 * the children of a server that crashes. They would cost too much for hundreds of probes.
 */
export type ProgramScope = 'group' | 'session' | 'own-group' | 'server';

export function hasOwnGroup(scope: ProgramScope): boolean {
  return scope === 'own-group' || scope === 'server';
}

/** The time between SIGTERM and SIGKILL. */
const usualGraceMs = 1000;
/** The time between two polls for new children. */
const pollMs = { running: 500, ending: 10 };

/** Finds and ends the processes of one program. */
export class ProgramTree {
  readonly #root: ProgramProcess;
  readonly #mark: string;
  readonly #scope: ProgramScope;
  readonly #group: GuardedGroup | undefined;
  readonly #endPolls: (() => void) | undefined;
  /** Only an earlier poll identifies a process that has lost both its mark and its parent. */
  readonly #seen = new Set<string>();
  #ending: Promise<void> | undefined;

  /** `mark` is the `NAME=VALUE` that `root` has in its environment. */
  constructor(root: ProgramProcess, mark: string, scope: ProgramScope) {
    this.#root = root;
    this.#mark = mark;
    this.#scope = scope;
    if (root.pid === undefined) return;
    if (hasOwnGroup(scope)) this.#group = guardGroup(root);
    // macOS hides the environment of its own programs, such as `sh` and `sleep`, so only their parent identifies them.
    // An orphan in replab's group proves nothing: a script may have started it before replab.
    if (scope === 'session' || scope === 'server' || (scope === 'group' && !hasProc()))
      this.#endPolls = pollRegularly((table, earlier) => this.#findIn(table, earlier));
  }

  signal(name: NodeJS.Signals): void {
    signalAll(this.#findIn(readProcessTable()), name);
  }

  end(graceMs = usualGraceMs): Promise<void> {
    return (this.#ending ??= this.#end(graceMs));
  }

  /** Ends all processes but the root, which must not start another meanwhile. */
  async endChildren(graceMs: number): Promise<void> {
    const findChildren = async (): Promise<readonly number[]> =>
      (await this.#poll(pollMs.ending)).filter((pid) => pid !== this.#root.pid);
    if (!signalAll(await findChildren(), 'SIGTERM')) return;
    const isDone = ({ length }: readonly number[]): boolean => length === 0;
    signalAll(await pollUntil(findChildren, { pauseMs: 0, withinMs: graceMs, isDone }), 'SIGKILL');
  }

  async #end(graceMs: number): Promise<void> {
    this.#endPolls?.();
    if (signalAll(await this.#poll(), 'SIGTERM') && !(await this.#waitUntilGone(graceMs))) {
      this.#kill();
      await this.#waitUntilGone(usualGraceMs);
    }
    this.#group?.end();
  }

  /** A stopped process cannot fork, and remains the parent by which the next poll finds its children. */
  #kill(): void {
    const stopped = new Set<number>();
    let fresh: readonly number[];
    do {
      fresh = this.#findIn(readProcessTable()).filter((pid) => !stopped.has(pid));
      for (const pid of fresh) stopped.add(pid);
    } while (signalAll(fresh, 'SIGSTOP'));
    signalAll([...stopped], 'SIGKILL');
  }

  /** Each poll waits for the next shared table, so the loop needs no pause of its own. */
  #waitUntilGone(withinMs: number): Promise<boolean> {
    return pollUntil(async () => (await this.#poll(pollMs.ending)).length === 0, { pauseMs: 0, withinMs });
  }

  async #poll(delayMs = 0): Promise<readonly number[]> {
    return this.#findIn(await readSharedTable(delayMs));
  }

  #findIn(table: readonly ProcessRow[], skipsMarkOf?: ReadonlySet<string>): readonly number[] {
    const root = this.#root.pid;
    const ourGroup = table.find(({ pid }) => pid === process.pid)?.group;
    const rows = table.filter(
      (row) =>
        ({ group: row.group === ourGroup, session: row.sharesOurSession, 'own-group': true, server: true })[
          this.#scope
        ],
    );
    // The pid of the root cannot go to another process before Node.js has seen its exit.
    const found = new Set(root !== undefined && !hasExited(this.#root) ? [root] : []);
    for (const { pid, group, key, readVariables } of rows)
      if (
        this.#seen.has(key) ||
        this.#group?.is(group) === true ||
        (skipsMarkOf?.has(key) !== true && readVariables().includes(this.#mark))
      )
        found.add(pid);
    for (const pid of found)
      for (const row of rows)
        if (row.pid === pid || row.parent === pid || row.group === pid) {
          found.add(row.pid);
          this.#seen.add(row.key);
        }
    return [...found];
  }
}

/** `earlier` has the keys of the last poll, whose marks need no second reading. */
type RegularPoll = (table: readonly ProcessRow[], earlier: ReadonlySet<string>) => unknown;

const regularPolls = new Set<RegularPoll>();
let regularTimer: NodeJS.Timeout | undefined;

/** One timer serves all programs, because a reading of the table is slow. The returned function ends the polls. */
function pollRegularly(poll: RegularPoll): () => void {
  let earlier = new Set<string>();
  const pollAll = async (): Promise<void> => {
    const table = await readSharedTable(0);
    for (const one of regularPolls) one(table, earlier);
    earlier = new Set(table.map(({ key }) => key));
  };
  regularPolls.add(poll);
  regularTimer ??= setInterval(() => void pollAll(), pollMs.running).unref();
  return () => {
    regularPolls.delete(poll);
    if (regularPolls.size > 0) return;
    clearInterval(regularTimer);
    regularTimer = undefined;
  };
}

let nextTable: Promise<readonly ProcessRow[]> | undefined;

/** Hundreds of programs may end together, and one reading serves them all. */
function readSharedTable(delayMs: number): Promise<readonly ProcessRow[]> {
  return (nextTable ??= wait(delayMs).then(() => {
    nextTable = undefined;
    return fetchProcessTable();
  }));
}

/** Returns whether any got the signal. A process may have ended, or belong to root after `sudo`. */
function signalAll(pids: readonly number[], name: NodeJS.Signals): boolean {
  return pids.map((pid) => tryOr<boolean>(() => process.kill(pid, name), false)).includes(true);
}
