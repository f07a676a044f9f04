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
  // macOS shows no session, but a terminal has only one. Without it, a daemon's group has no leader, or one that leads a session.
  const groups = new Set([ours.group, ...rows.filter((row) => !row.leadsSession).map(({ pid }) => pid)]);
  return rows.map((row) => ({
    ...row,
    sharesOurSession:
      row.terminal === ours.terminal && (!row.terminal.startsWith('?') || groups.has(row.group)),
  }));
}
