import { SerialQueue } from '../../lib/serial-queue.ts';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { loadExeca } from '../os/load-execa.ts';
import { listPids, readProcStat } from '../os/process-identity.ts';

/** One end of a TCP connection. */
export interface PortPair {
  readonly localPort: number;
  readonly remotePort: number;
}

/** The processes of each owner, such as a node. Their descendants belong to it too. */
export type ProcessRoots = ReadonlyMap<string, readonly number[]>;

/** The connections that each owner has open. Rejects if the system does not show them. */
export async function listSockets(roots: ProcessRoots): Promise<ReadonlyMap<string, readonly PortPair[]>> {
  const table = await readSocketTable();
  const lists = [...(await addDescendants(roots))].map(async ([owner, pids]) => {
    const keys = await readKeys(pids);
    return [owner, table.filter(({ key }) => keys.has(key))] as const;
  });
  return new Map(await Promise.all(lists));
}

/**
 * The owner of one end of a connection; null if another process has it. Rejects if the answer is unknown, for example
 * because that end is already closed.
 */
export async function findSocketOwner(end: PortPair, readRoots: () => ProcessRoots): Promise<string | null> {
  const findKey = async (): Promise<string> => {
    const row = (await shareSocketTable()).find(
      ({ localPort, remotePort }) => localPort === end.localPort && remotePort === end.remotePort,
    );
    if (row === undefined) throw new Error(`no process has the connection from port ${end.localPort}`);
    return row.key;
  };
  // The kernel's table can omit a row while other rows change.
  const key = await findKey().catch(findKey);
  const owner =
    (await findHolder(key, addChildren(readRoots()))) ??
    (await findHolder(key, await addDescendants(readRoots())));
  // An owner that closed the socket during the search must not count as another process.
  if (owner === null) await findKey();
  return owner;
}

const shareSocketTable = shareRuns(readSocketTable);
const shareParents = shareRuns(readParents);

/**
 * Sentinels open dozens of connections at once, and give up on slow ones. So all callers that come during one run share
 * the next one. None gets a result from before its call.
 */
function shareRuns<T>(read: () => Promise<T>): () => Promise<T> {
  const runs = new SerialQueue();
  let next: Promise<T> | null = null;
  return () => {
    next ??= runs.run(() => {
      next = null;
      return read();
    });
    return next;
  };
}

/** A short cut to companions, which spares the search through all processes. Some systems lack this file. */
function addChildren(roots: ProcessRoots): ProcessRoots {
  const withChildren = (pid: number): readonly number[] => {
    try {
      const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1').match(/\d+/g) ?? [];
      return [pid, ...children.map(Number)];
    } catch {
      return [pid];
    }
  };
  return new Map([...roots].map(([owner, pids]) => [owner, pids.flatMap(withChildren)]));
}

async function findHolder(key: string, roots: ProcessRoots): Promise<string | null> {
  const holds = await Promise.all([...roots.values()].map(async (pids) => (await readKeys(pids)).has(key)));
  return [...roots.keys()][holds.indexOf(true)] ?? null;
}

/** `key` leads to the process: on Linux it is the target of a file descriptor, and elsewhere the pid. */
type SocketRow = PortPair & { readonly key: string };

async function readSocketTable(): Promise<readonly SocketRow[]> {
  if (process.platform !== 'linux') return parseLsof(await readOutput('lsof', ['-nP', '-iTCP', '-Fpn']));
  const tables = await Promise.all([
    readFile('/proc/net/tcp', 'latin1'),
    readFile('/proc/net/tcp6', 'latin1').catch(ifGone('')),
  ]);
  return tables.flatMap((table) =>
    table.split('\n').flatMap((line) => {
      const [, local, remote, , , , , , , inode] = line.trim().split(/\s+/);
      // A socket that its process has closed has the inode 0, and a listener has the remote port 0.
      if (!(Number(inode) > 0) || remote!.endsWith(':0000')) return [];
      const [localPort, remotePort] = [local!, remote!].map((end) => Number.parseInt(end.slice(-4), 16));
      return [{ localPort: localPort!, remotePort: remotePort!, key: `socket:[${inode}]` }];
    }),
  );
}

/** Reads the output of `lsof -Fpn`: a line `pPID`, and then a line `nLOCAL->REMOTE` for each of its connections. */
export function parseLsof(output: string): readonly SocketRow[] {
  let key = '';
  return output.split('\n').flatMap((line) => {
    if (line.startsWith('p')) key = line.slice(1);
    const [, local, remote] = /^n.*:(\d+)->.*:(\d+)$/.exec(line) ?? [];
    return local === undefined ? [] : [{ localPort: Number(local), remotePort: Number(remote), key }];
  });
}

async function readKeys(pids: readonly number[]): Promise<ReadonlySet<string>> {
  if (process.platform !== 'linux') return new Set(pids.map(String));
  const targets = pids.map(async (pid) => {
    const dir = `/proc/${pid}/fd`;
    try {
      // Each call takes microseconds, and far longer through the pool of threads.
      return readdirSync(dir).map((name) => readTarget(`${dir}/${name}`));
    } catch (error) {
      // The files of a process that is ending belong to root.
      const stat = await readFile(`/proc/${pid}/stat`, 'latin1').catch(ifGone(''));
      if (stat === '' || readStatFields(stat)[virtualSizeField] === '0') return [];
      throw error;
    }
  });
  return new Set((await Promise.all(targets)).flat());
}

function readTarget(link: string): string {
  try {
    return readlinkSync(link);
  } catch (error) {
    return ifGone('')(error as NodeJS.ErrnoException);
  }
}

async function addDescendants(roots: ProcessRoots): Promise<ProcessRoots> {
  const children = Map.groupBy(await shareParents(), ([, parent]) => parent);
  const listTree = (pid: number): readonly number[] => [
    pid,
    ...(children.get(pid) ?? []).flatMap(([child]) => listTree(child!)),
  ];
  return new Map([...roots].map(([owner, pids]) => [owner, pids.flatMap(listTree)]));
}

/** The pid of every process, with the pid of its parent. */
async function readParents(): Promise<readonly (readonly number[])[]> {
  if (process.platform !== 'linux') {
    const lines = (await readOutput('ps', ['-A', '-o', 'pid=,ppid='])).trim().split('\n');
    return lines.map((line) => line.trim().split(/\s+/).map(Number));
  }
  // The system may hide the processes of other users.
  return listPids().map((pid) => [pid, readProcStat(pid)?.parent ?? 0]);
}

const virtualSizeField = 20;

/** The fields of proc(5) behind the name of the command, which may contain spaces. */
function readStatFields(stat: string): readonly string[] {
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

function ifGone<T>(value: T): (error: NodeJS.ErrnoException) => T {
  return (error) => {
    if (error.code === 'ENOENT' || error.code === 'ESRCH') return value;
    throw error;
  };
}

async function readOutput(program: string, args: readonly string[]): Promise<string> {
  const execa = await loadExeca();
  const result = await execa(program, args, { reject: false });
  // lsof exits with 1 if it could not read some process, and still lists the others.
  if (result instanceof Error && !result.stdout) throw result;
  return result.stdout;
}
