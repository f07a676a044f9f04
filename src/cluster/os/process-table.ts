/**
 * Lists all processes of the machine with their arguments and environment, for example to find those that a dead cluster has
 * left. Linux has them in /proc. Elsewhere they are parsed from the lines of `ps`:
 *
 *     PID  PPID PGID STAT TTY LSTART                    COMMAND, and then the environment
 *     4711 4700 4700 Ss   ??  Wed Jan  6 06:18:36 2027  /usr/bin/node /app/node.cjs LANG=C REPLAB_TOKEN=9f3c
 */
import { tryOr } from '../../lib/try-or.ts';
import { hasProc, listPids, readProcStat, readProcWords } from './proc.ts';
import { readTool, readToolSync } from './system-tools.ts';

export interface ProcessRow {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** It differs from that of a later process with the same pid. */
  readonly key: string;
  /** Clock ticks from /proc, or the date that `ps` prints. */
  readonly started: string;
  readonly sharesOurSession: boolean;
  /** `ps` joins the arguments with spaces, so there only an absolute path begins a new one. */
  readArgs(): readonly string[];
  /** Its environment, as `NAME=VALUE`. A process that changes its title overwrites that. */
  readVariables(): readonly string[];
}

/** All processes of the machine, without zombies. The list is empty if the system does not answer. */
export function readProcessTable(): readonly ProcessRow[] {
  return hasProc() ? tryOr(readFromProc, []) : parsePs(readToolSync('/bin/sh', ['-c', psWithVariables]));
}

/** As `readProcessTable`, but does not block for `ps`. */
export async function fetchProcessTable(): Promise<readonly ProcessRow[]> {
  return hasProc() ? readProcessTable() : parsePs(await readTool('/bin/sh', ['-c', psWithVariables]));
}

function readFromProc(): readonly ProcessRow[] {
  const ours = readProcStat(process.pid)?.session;
  return listPids().flatMap((pid) => {
    const stat = readProcStat(pid);
    if (stat === null || 'ZXx'.includes(stat.state)) return [];
    let variables: readonly string[] | undefined;
    return {
      pid,
      parent: stat.parent,
      group: stat.group,
      key: `${pid} ${stat.ticks}`,
      sharesOurSession: stat.session === ours,
      started: stat.ticks!,
      readArgs: () => readProcWords(pid, 'cmdline'),
      readVariables: () => (variables ??= readProcWords(pid, 'environ')),
    };
  });
}

/** A shell command. For the environment, the `ps` of macOS takes `-E`, and that of procps takes `e`. */
export const psWithVariables: string = ['-E', 'e']
  .map((flag) => `ps ${flag} -A -ww -o pid=,ppid=,pgid=,stat=,tty=,lstart=,command=`)
  .join(' || ');

/** The space before a word such as `HOME=`. */
const beforeVariable = / (?=[^\s=/-][^\s=]*=)/;

function parsePs(text: string): readonly ProcessRow[] {
  const rows = Array.from(
    text.matchAll(/^ *(\d+) +(\d+) +(\d+) +([^Z\s]\S*) +(\S+) +((?:\S+ +){5})(.*)/gm),
    ([, pid, parent, group, state, terminal, started, words]) => ({
      pid: Number(pid),
      parent: Number(parent),
      group: Number(group),
      key: `${pid} ${started!.trim()}`,
      leadsSession: state!.includes('s'),
      terminal: terminal!,
      started: started!.trim(),
      readArgs: () => words!.split(beforeVariable, 1)[0]!.split(/ (?=\/)/),
      readVariables: () => words!.trimEnd().split(beforeVariable).slice(1),
    }),
  );
  const ours = rows.find(({ pid }) => pid === process.pid);
  if (ours === undefined) return [];

  // macOS shows no session, but a terminal has only one. Without a terminal (`?`), a process has left our session if its
  // group is that of a daemon: one with no leader, or with a leader that also leads a session.
  const nonDaemonGroups = new Set([
    ours.group,
    ...rows.filter((row) => !row.leadsSession).map(({ pid }) => pid),
  ]);
  return rows.map((row) => {
    const hasTerminal = !row.terminal.startsWith('?');
    const sharesOurSession =
      row.terminal === ours.terminal && (hasTerminal || nonDaemonGroups.has(row.group));
    return { ...row, sharesOurSession };
  });
}
