import type { ChildProcess } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import { readProcessTable, type ProcessRow } from '../../../cluster/control/process-table.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { pollUntil } from '../../../cluster/control/poll.ts';
import { guardGroup, type GuardedGroup } from './group-guard.ts';

/**
 * With `group` and `session`, the program stays in the process group of replab, because only that group may read the terminal.
 * A child that leaves the scope counts as a daemon, such as that of a build tool, and is meant to stay. With `own-group`, the
 * program has no terminal, its daemons end with it, and it cannot outlive replab. `server` adds regular looks, which know
 * the children of a server that crashes. They would cost too much for hundreds of probes.
 */
export type ProgramScope = 'group' | 'session' | 'own-group' | 'server';

export function hasOwnGroup(scope: ProgramScope): boolean {
  return scope === 'own-group' || scope === 'server';
}

/** The time between SIGTERM and SIGKILL. */
const usualGraceMs = 1000;
/** The time between two looks for new children. */
const lookMs = { running: 500, ending: 10 };

/** Finds and ends the processes of one program. */
export class ProgramTree {
  readonly #root: ChildProcess;
  readonly #mark: string;
  readonly #scope: ProgramScope;
  readonly #group: GuardedGroup | undefined;
  readonly #endLooks: (() => void) | undefined;
  /** Only an earlier look identifies a process that has lost both its mark and its parent. */
  readonly #seen = new Set<string>();
  #ending: Promise<void> | undefined;

  /** `mark` is the `NAME=VALUE` that `root` has in its environment. */
  constructor(root: ChildProcess, mark: string, scope: ProgramScope) {
    this.#root = root;
    this.#mark = mark;
    this.#scope = scope;
    if (root.pid === undefined) return;
    if (hasOwnGroup(scope)) this.#group = guardGroup(root);
    if (scope === 'session' || scope === 'server')
      this.#endLooks = lookRegularly((table, earlier) => this.#findIn(table, earlier));
  }

  signal(name: NodeJS.Signals): void {
    signalAll(this.#findIn(readProcessTable()), name);
  }

  end(graceMs = usualGraceMs): Promise<void> {
    return (this.#ending ??= this.#end(graceMs));
  }

  async #end(graceMs: number): Promise<void> {
    this.#endLooks?.();
    if (signalAll(await this.#look(), 'SIGTERM') && !(await this.#waitUntilGone(graceMs))) {
      this.#kill();
      await this.#waitUntilGone(usualGraceMs);
    }
    this.#group?.end();
  }

  /** A stopped process cannot fork, and remains the parent by which the next look finds its children. */
  #kill(): void {
    const stopped = new Set<number>();
    let fresh: readonly number[];
    do {
      fresh = this.#findIn(readProcessTable()).filter((pid) => !stopped.has(pid));
      for (const pid of fresh) stopped.add(pid);
    } while (signalAll(fresh, 'SIGSTOP'));
    signalAll([...stopped], 'SIGKILL');
  }

  /** Each look waits for the next shared table, so the poll needs no pause of its own. */
  #waitUntilGone(withinMs: number): Promise<boolean> {
    return pollUntil(async () => (await this.#look(lookMs.ending)).length === 0, { pauseMs: 0, withinMs });
  }

  async #look(delayMs = 0): Promise<readonly number[]> {
    return this.#findIn(await readSharedTable(delayMs));
  }

  #findIn(table: readonly ProcessRow[], skipsMarkOf?: ReadonlySet<string>): readonly number[] {
    const { pid: root, exitCode, signalCode } = this.#root;
    const ourGroup = table.find(({ pid }) => pid === process.pid)?.group;
    const rows = table.filter(
      (row) =>
        ({ group: row.group === ourGroup, session: row.sharesOurSession, 'own-group': true, server: true })[
          this.#scope
        ],
    );
    // The pid of the root cannot go to another process before Node.js has seen its exit.
    const found = new Set(root !== undefined && (exitCode ?? signalCode) === null ? [root] : []);
    for (const { pid, group, key, hasVariable } of rows)
      if (
        this.#seen.has(key) ||
        this.#group?.is(group) === true ||
        (skipsMarkOf?.has(key) !== true && hasVariable(this.#mark))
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

/** `earlier` has the keys of the last look, whose marks need no second reading. */
type RegularLook = (table: readonly ProcessRow[], earlier: ReadonlySet<string>) => unknown;

const regularLooks = new Set<RegularLook>();
let regularTimer: NodeJS.Timeout | undefined;

/** One timer serves all programs, because a reading of the table is slow. The returned function ends the looks. */
function lookRegularly(look: RegularLook): () => void {
  let earlier = new Set<string>();
  const lookAll = async (): Promise<void> => {
    const table = await readSharedTable(0);
    for (const one of regularLooks) one(table, earlier);
    earlier = new Set(table.map(({ key }) => key));
  };
  regularLooks.add(look);
  regularTimer ??= setInterval(() => void lookAll(), lookMs.running).unref();
  return () => {
    regularLooks.delete(look);
    if (regularLooks.size > 0) return;
    clearInterval(regularTimer);
    regularTimer = undefined;
  };
}

let nextTable: Promise<readonly ProcessRow[]> | undefined;

/** Hundreds of programs may end together, and one reading serves them all. */
function readSharedTable(delayMs: number): Promise<readonly ProcessRow[]> {
  return (nextTable ??= wait(delayMs).then(() => {
    nextTable = undefined;
    return readProcessTable();
  }));
}

/** Returns whether any got the signal. A process may have ended, or belong to root after `sudo`. */
function signalAll(pids: readonly number[], name: NodeJS.Signals): boolean {
  return pids.map((pid) => tryOr<boolean>(() => process.kill(pid, name), false)).includes(true);
}
