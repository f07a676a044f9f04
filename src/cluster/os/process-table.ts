import { execFileSync } from 'node:child_process';
import { tryOr } from '../../lib/try-or.ts';
import { listPids, readProcStat, readProcWords } from './process-identity.ts';

export interface ProcessRow {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** It differs from that of a later process with the same pid. */
  readonly key: string;
  readonly sharesOurSession: boolean;
  /** Whether its environment shows `NAME=VALUE`. A process that changes its title overwrites that. */
  hasVariable(entry: string): boolean;
}

/** All processes of the machine, without zombies. The list is empty if the system does not answer. */
export function readProcessTable(): readonly ProcessRow[] {
  return tryOr(process.platform === 'linux' ? readFromProc : readFromPs, []);
}

function readFromProc(): readonly ProcessRow[] {
  const ours = readProcStat(process.pid)?.session;
  return listPids().flatMap((pid) => {
    const stat = readProcStat(pid);
    if (stat === null || 'ZXx'.includes(stat.state ?? '')) return [];
    let variables: readonly string[] | undefined;
    return {
      pid,
      parent: stat.parent,
      group: stat.group,
      key: `${pid} ${stat.ticks}`,
      sharesOurSession: stat.session === ours,
      hasVariable: (entry: string) => (variables ??= readProcWords(pid, 'environ')).includes(entry),
    };
  });
}

/** A shell command. For the environment, the `ps` of macOS takes `-E`, and that of procps takes `e`. */
export const psWithVariables: string = ['-E', 'e']
  .map((flag) => `ps ${flag} -A -ww -o pid=,ppid=,pgid=,stat=,tty=,lstart=,command=`)
  .join(' || ');

function readFromPs(): readonly ProcessRow[] {
  const text = execFileSync('/bin/sh', ['-c', psWithVariables], {
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], LC_ALL: 'C', TZ: 'UTC' },
    stdio: ['ignore', 'pipe', 'ignore'],
    maxBuffer: Infinity,
  });
  const rows = Array.from(
    text.matchAll(/^ *(\d+) +(\d+) +(\d+) +([^Z\s]\S*) +(\S+) +((?:\S+ +){5})(.*)/gm),
    ([, pid, parent, group, state, terminal, started, words]) => ({
      pid: Number(pid),
      parent: Number(parent),
      group: Number(group),
      key: `${pid} ${started!.trim()}`,
      leadsSession: state!.includes('s'),
      terminal: terminal!,
      hasVariable: (entry: string) => words!.includes(entry),
    }),
  );
  const ours = rows.find(({ pid }) => pid === process.pid)!;
  // macOS shows no session, but a terminal has only one. Without it, a daemon's group has no leader, or one that leads a session.
  const groups = new Set([ours.group, ...rows.filter((row) => !row.leadsSession).map(({ pid }) => pid)]);
  return rows.map((row) => ({
    ...row,
    sharesOurSession:
      row.terminal === ours.terminal && (!row.terminal.startsWith('?') || groups.has(row.group)),
  }));
}
