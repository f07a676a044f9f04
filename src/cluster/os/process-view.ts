/**
 * The state, the start time and the parent of each process. Linux has them in /proc, where a read is cheap. Other systems need
 * a run of `ps`, which is slow, so there are three ways to ask:
 *
 *     observe(pid)                          blocks for a `ps` of its own
 *     withProcesses(() => observe(pid))     awaits one `ps`, which answers all questions inside the callback
 *     recall(pid)                           runs nothing, and returns what the latest awaited `ps` has shown
 */
import { shareRuns } from '../../lib/serial-queue.ts';
import { within } from './poll.ts';
import { hasProc, listPids, readProcFile, readProcStat } from './proc.ts';
import { readTool, readToolSync } from './system-tools.ts';

interface Observed {
  readonly startTime: string;
  readonly parent: number;
  /** Null for a zombie. */
  readonly state: 'alive' | 'paused' | null;
}

/** By pid. It is empty if `ps` has failed. */
type View = ReadonlyMap<number, Observed>;

const columns = ['-o', 'pid=,ppid=,stat=,lstart='];
/** The supervisor's rounds of probes share a `ps` if they follow each other this closely, and none waits longer for it. */
const roundMs = 200;

let latest: { readonly view: View; readonly atMs: number } | undefined;
/** Set only while the action of `withProcesses` runs. */
let current: View | undefined;
let bootId: string | undefined;

const fetchView = shareRuns(async (): Promise<View> => {
  const atMs = performance.now();
  latest = { view: parseView(await readTool('ps', ['-A', ...columns])), atMs };
  return latest.view;
});

/**
 * Runs the synchronous `act`. With /proc, that happens at once. Otherwise one asynchronous `ps`, which begins after
 * this call, answers all its questions about processes. Outside `act`, each question blocks for a `ps` of its own.
 */
export async function withProcesses<T>(act: () => T): Promise<T> {
  if (!hasProc()) current = await fetchView();
  try {
    return act();
  } finally {
    current = undefined;
  }
}

/** Call it before a round of probes, so that `recall` sees the effect of signals that other programs have sent. */
export async function refreshForRound(): Promise<void> {
  if (!hasProc() && performance.now() - (latest?.atMs ?? -Infinity) > roundMs)
    await within(fetchView(), roundMs);
}

/** The answer of the latest asynchronous `ps`. It is too old to justify a signal. */
export function recall(pid: number): Observed | undefined {
  return latest?.view.get(pid);
}

/** Undefined if there is no such process, or it cannot be read. */
export function observe(pid: number): Observed | undefined {
  if (!hasProc()) return exists(pid) ? readView('-p', String(pid)).get(pid) : undefined;
  const stat = readProcStat(pid);
  if (stat === null) return undefined;
  bootId ??= (readProcFile('sys/kernel/random/boot_id') ?? '').trim().slice(0, 8);
  return { startTime: `${bootId}:${stat.ticks}`, parent: stat.parent, state: parseState(stat.state) };
}

/** The pids of the children of each process. The map is empty if the system does not answer. */
export function listChildren(): ReadonlyMap<number | undefined, readonly number[]> {
  if (hasProc()) return Map.groupBy(listPids(), (pid) => readProcStat(pid)?.parent);
  const view = readView('-A');
  return Map.groupBy(view.keys(), (pid) => view.get(pid)!.parent);
}

/** Whether any process has this pid. Works without a free file descriptor. */
export function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function readView(...selection: readonly string[]): View {
  return current ?? parseView(readToolSync('ps', [...selection, ...columns]));
}

function parseView(text: string): View {
  const view = new Map<number, Observed>();
  for (const [, pid, parent, letter, started] of text.matchAll(/^ *(\d+) +(\d+) +(\S)\S* +(.*\S)/gm))
    view.set(Number(pid), { startTime: started!, parent: Number(parent), state: parseState(letter!) });
  return view;
}

function parseState(letter: string): Observed['state'] {
  if ('ZXx'.includes(letter)) return null;
  return letter === 'T' ? 'paused' : 'alive';
}
