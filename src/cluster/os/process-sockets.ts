/**
 * Finds out which processes have which TCP connections. The proxy needs that to tell which node has dialled a shared port.
 *
 * For example, a connection comes from port 50123. The kernel's socket table gives that socket's inode, and a file descriptor
 * of a child of n1's process points to it. So the owner is n1. Systems without /proc get the same from `lsof`.
 */
import { shareRuns } from '../../lib/serial-queue.ts';
import { hasProc, listOpenFiles, readProcFile } from './proc.ts';
import { listChildren, withProcesses } from './process-view.ts';
import { readTool } from './system-tools.ts';
import { readTcpRows, type PortPair } from './tcp-table.ts';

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

  // The direct children are cheap to list, and are tried before the search through all processes.
  const owner =
    (await findHolder(key, addDirectChildren(readRoots()))) ??
    (await findHolder(key, await addDescendants(readRoots())));
  // Null must mean a foreign process. So reject if the socket is gone: an owner may have closed it during the search.
  if (owner === null) await findKey();
  return owner;
}

/** Callers share these reads, because Sentinels open dozens of connections at once, and give up on slow ones. */
const shareSocketTable = shareRuns(readSocketTable);
const shareChildren = shareRuns(() => withProcesses(listChildren));

/** Adds the children of each process, such as the Sentinel of a Redis server. Some systems lack this file. */
function addDirectChildren(roots: ProcessRoots): ProcessRoots {
  const withChildren = (pid: number): readonly number[] => {
    const children = readProcFile(`${pid}/task/${pid}/children`)?.match(/\d+/g) ?? [];
    return [pid, ...children.map(Number)];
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
  if (!hasProc()) {
    const output = await readTool('lsof', ['-nP', '-iTCP', '-Fpn']);
    if (output === '') throw new Error('`lsof` did not list the connections');
    return parseLsof(output);
  }
  // A listener has the remote port 0.
  return (await readTcpRows()).flatMap(({ localPort, remotePort, inode }) =>
    inode > 0 && remotePort > 0 ? [{ localPort, remotePort, key: `socket:[${inode}]` }] : [],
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
  return new Set(hasProc() ? (await Promise.all(pids.map(listOpenFiles))).flat() : pids.map(String));
}

async function addDescendants(roots: ProcessRoots): Promise<ProcessRoots> {
  const children = await shareChildren();
  if (children.size === 0) throw new Error('`ps` did not list the processes');
  const listTree = (pid: number): readonly number[] => [pid, ...(children.get(pid) ?? []).flatMap(listTree)];
  return new Map([...roots].map(([owner, pids]) => [owner, pids.flatMap(listTree)]));
}
