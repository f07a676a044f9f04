/** The only module that reads /proc. Callers ask `hasProc` first, and otherwise use `ps` or `lsof`. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tryOr } from '../../lib/try-or.ts';

export function hasProc(): boolean {
  return process.platform === 'linux';
}

export function listPids(): readonly number[] {
  return readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? [Number(name)] : []));
}

/** Null if the file cannot be read, or the system has no /proc. */
export function readProcFile(path: string): string | null {
  return hasProc() ? tryOr(() => readFileSync(`/proc/${path}`, 'utf8'), null) : null;
}

export function readProcLink(pid: number, link: 'cwd' | 'exe'): string {
  return tryOr(() => readlinkSync(`/proc/${pid}/${link}`), '');
}

interface ProcStat {
  readonly state: string;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** The start of the process, in clock ticks since the machine started. */
  readonly ticks: string | undefined;
  /** False for a thread of the kernel, and for a process that is ending. */
  readonly hasMemory: boolean;
  /** A zombie counts its main thread, and those that have not ended yet. */
  readonly threads: number;
}

export function readProcStat(pid: number): ProcStat | null {
  const stat = readProcFile(`${pid}/stat`);
  return stat === null ? null : parseStat(stat);
}

/** See proc(5). The fields follow the name of the command, which may contain spaces. */
function parseStat(stat: string): ProcStat {
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return {
    state: fields[0]!,
    parent: Number(fields[1] ?? 0),
    group: Number(fields[2]),
    session: Number(fields[3]),
    ticks: fields[19],
    hasMemory: Number(fields[20]) > 0,
    threads: Number(fields[17]),
  };
}

const maxExecMs = 100;

/** Both files are empty for a moment during `exec`. This waits for its end, or a search would miss the process. */
export function readProcWords(pid: number, file: 'cmdline' | 'environ'): readonly string[] {
  let text = readProcFile(`${pid}/${file}`);
  let isInExec = true;
  for (let ms = 0; text === '' && isInExec && ms < maxExecMs; ms += 1) {
    isInExec = readProcFile(`${pid}/cmdline`) === '' && readProcStat(pid)?.hasMemory === true;
    // This sleeps for 1 ms without leaving the call.
    if (isInExec) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    text = readProcFile(`${pid}/${file}`);
  }
  return (text ?? '').split('\0');
}

export function readTcpTables(): Promise<readonly string[]> {
  return Promise.all([
    readFile('/proc/net/tcp', 'latin1'),
    readFile('/proc/net/tcp6', 'latin1').catch(emptyIfGone),
  ]);
}

/** The targets of the file descriptors of a process. Rejects if the system hides them. */
export async function listOpenFiles(pid: number): Promise<readonly string[]> {
  const dir = `/proc/${pid}/fd`;
  try {
    // These calls are synchronous: each takes microseconds, and would take far longer through the thread pool.
    return readdirSync(dir).map((name) => readTarget(`${dir}/${name}`));
  } catch (error) {
    // The /proc entries of a process that is ending belong to root. Such a process counts as having no open files.
    if (parseStat(await readFile(`/proc/${pid}/stat`, 'latin1').catch(emptyIfGone)).hasMemory) throw error;
    return [];
  }
}

function readTarget(link: string): string {
  try {
    return readlinkSync(link);
  } catch (error) {
    return emptyIfGone(error as NodeJS.ErrnoException);
  }
}

function emptyIfGone(error: NodeJS.ErrnoException): string {
  if (error.code === 'ENOENT' || error.code === 'ESRCH') return '';
  throw error;
}
