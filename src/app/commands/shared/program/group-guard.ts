/** Ends the programs that have a process group of their own when replab dies. One shell guards them all. */
import { spawn, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { psWithVariables } from '../../../../cluster/os/process-table.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import type { ProgramProcess } from './restricted-spawn.ts';

/** The mark of each guarded program begins with this. */
export const guardedMark: string = randomUUID();

/**
 * Each line of input lists all groups, and the input ends when replab dies. Without `ps`, only the groups end. The blank before
 * the mark keeps awk from finding itself.
 */
const script = `
while read -r line; do groups=$line; done
for group in $groups; do kill -s STOP -- "-$group"; done
kill -s KILL $({ ${psWithVariables}; } | awk -v groups=" $groups " -v mark=" $1" '
  { parent[$1] = $2; group[$1] = $3 }
  index(groups, " " $3 " ") || index($0, "=" substr(mark, 2)) { found[$1] = 1 }
  END {
    do {
      more = 0
      for (pid in parent)
        if (!(pid in found) && ((parent[pid] in found) || (group[pid] in found))) more = found[pid] = 1
    } while (more)
    for (pid in found) print pid
  }')
for group in $groups; do kill -s KILL -- "-$group"; done`;

export interface GuardedGroup {
  is(group: number): boolean;
  /** Kills what the group still has, and ends its guard. Call this once. */
  end(): void;
}

/** The system may give the number of an empty group to another program, so only groups with members are here. */
const groups = new Set<ProgramProcess>();
let programs = 0;
let guard: ChildProcess | undefined;

export function guardGroup(leader: ProgramProcess): GuardedGroup {
  const signal = (name: 'SIGKILL' | 0): boolean =>
    groups.has(leader) && tryOr<boolean>(() => process.kill(-leader.pid!, name), false);
  const forget = (): void => void (groups.delete(leader) && tellGuard());
  const forgetIfEmpty = (): void => (signal(0) ? void setTimeout(forgetIfEmpty, 200).unref() : forget());
  programs += 1;
  groups.add(leader);
  guard ??= startGuard();
  tellGuard();
  leader.once('exit', forgetIfEmpty);
  return {
    is: (group) => group === leader.pid && groups.has(leader),
    end() {
      signal('SIGKILL');
      forget();
      programs -= 1;
      if (programs > 0) return;
      guard?.kill('SIGKILL');
      guard = undefined;
    },
  };
}

function tellGuard(): void {
  guard?.stdin?.write(`${Array.from(groups, ({ pid }) => pid).join(' ')}\n`);
}

function startGuard(): ChildProcess {
  const child = spawn('/bin/sh', ['-c', script, 'replab-guard', guardedMark], {
    cwd: '/',
    env: { PATH: process.env['PATH'], LC_ALL: 'C' },
    // A signal to the whole group of replab must not reach the guard.
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // Without a guard, replab still ends its programs itself.
  child.on('error', () => {}).stdin?.on('error', () => {});
  child.unref();
  return child;
}
