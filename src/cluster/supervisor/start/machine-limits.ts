import { maxNodes } from '../../../model/spec.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { readProcFile } from '../../os/proc.ts';

/** The limits of the system for this process and its children. Null: no limit, or not known. */
export interface MachineLimits {
  readonly openFiles: number | null;
  /** The limit on the processes and threads of this user. */
  readonly processes: number | null;
}

/**
 * Measured: a supervisor of n nodes has n² listeners and fewer than 9n + 37 other descriptors, and needs 6n more when
 * the leader changes. The rest of the reserve is for clients. A process of Node.js has 7 threads, and the supervisor
 * has 8.
 */
const filesFor = (nodes: number): number => nodes * nodes + Math.max(14 * nodes + 100, 15 * nodes + 69);
const processesFor = (nodes: number): number => 7 * nodes + 2 * 8;

/** Throws `limit-too-low`, with the number that it needs, if a cluster of that many nodes would exceed the limits. */
export function refuseTooLowLimits(nodes: number, limits: MachineLimits = readLimits()): void {
  const check = (what: string, flag: string, allowed: number | null, needed: number): void => {
    if (allowed === null || allowed >= needed) return;
    throw new ReplabError('limit-too-low', { what, flag, nodes, allowed, needed });
  };
  check('open files', '-n', limits.openFiles, filesFor(nodes));
  check('processes', '-u', limits.processes, processesFor(nodes));
}

/** The open files of the supervisor for each client. The proxy has one connection to the client and one to the node. */
const filesPerClient = 2;
const maxClients = 10_000;
/** The reserve in `filesFor` has room for this many clients. */
const fewestClients = 16;

/** The largest number of clients that a cluster of that many nodes can serve at a time. */
export function clientsFor(nodes: number, { openFiles }: MachineLimits = readLimits()): number {
  if (openFiles === null) return maxClients;
  const left = Math.floor((openFiles - filesFor(nodes)) / filesPerClient);
  return Math.min(maxClients, Math.max(fewestClients, left));
}

/** Throws `too-many-clients` if a load has more clients than the cluster can serve. */
export function refuseTooManyClients(clients: number, nodes: number, limits = readLimits()): void {
  const max = clientsFor(nodes, limits);
  if (clients <= max) return;
  const needed = filesFor(nodes) + filesPerClient * clients;
  throw new ReplabError('too-many-clients', { clients, most: max, openFiles: limits.openFiles, needed });
}

/** The number of nodes in the largest cluster that these limits allow. */
export function maxNodesFor({ openFiles, processes }: MachineLimits): number {
  const fits = (nodes: number): boolean =>
    (openFiles === null || openFiles >= filesFor(nodes)) &&
    (processes === null || processes >= processesFor(nodes));
  let max = maxNodes;
  while (max > 0 && !fits(max)) max -= 1;
  return max;
}

/**
 * The file has the name, the soft limit and the hard limit in columns (proc(5)). Node.js raises the soft limit on files
 * to the hard one.
 */
export function readLimits(): MachineLimits {
  const text = readProcFile('self/limits');
  if (text === null) return { openFiles: null, processes: null };
  const limit = (name: string): number | null => {
    const found = new RegExp(`^${name} +(\\d+)`, 'm').exec(text);
    return found === null ? null : Number(found[1]);
  };
  // The limit on processes does not apply to the superuser.
  return {
    openFiles: limit('Max open files'),
    processes: process.getuid?.() === 0 ? null : limit('Max processes'),
  };
}
