import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import {
  descendantsOf,
  identify,
  isAlive,
  type ProcessIdentity,
} from '../../../src/cluster/os/process-identity.ts';

/** A process and its descendants. */
export function listProcessTree(pid: number): readonly ProcessIdentity[] {
  const root = identify(pid);
  return root === null ? [] : [root, ...descendantsOf(root)];
}

/**
 * Notes the processes, listeners and shared memory of a process and its descendants. The result lists those that still
 * exist. A listener is known by its inode, because another test may get its port.
 */
export function noteFootprint(pid: number): () => readonly string[] {
  const processes = listProcessTree(pid);
  const pids = processes.map((one) => String(one.pid));
  const descriptors = new Set(pids.flatMap(listDescriptors));
  const maps = pids.map((one) => orEmpty(() => readFileSync(`/proc/${one}/maps`, 'utf8'))).join('');
  const files = [...new Set(maps.match(/\/dev\/shm\/\S+/g))];
  // An earlier process with the same id may have left a segment, which then has no process attached.
  const segments = readTable('/proc/sysvipc/shm')
    .filter((row) => pids.includes(row[4]!) && row[6] !== '0')
    .map((row) => row[1]);
  return () => [
    ...processes.filter(isAlive).map((one) => `process ${one.pid}`),
    ...readTable('/proc/net/tcp')
      .filter((row) => row[3] === '0A' && descriptors.has(`socket:[${row[9]}]`))
      .map((row) => `listener ${row[1]}`),
    ...readTable('/proc/sysvipc/shm')
      .filter((row) => segments.includes(row[1]))
      .map((row) => `segment ${row[1]}`),
    ...files.filter((file) => existsSync(file)),
  ];
}

/** The addresses at which a process and its descendants listen, in the hex of the kernel: `0100007F` is 127.0.0.1. */
export function listListeningAddresses(pid: number): readonly string[] {
  const descriptors = new Set(listProcessTree(pid).flatMap((one) => listDescriptors(String(one.pid))));
  return [
    ...['tcp', 'tcp6'].flatMap((name) => readTable(`/proc/net/${name}`).filter((row) => row[3] === '0A')),
    ...['udp', 'udp6'].flatMap((name) => readTable(`/proc/net/${name}`)),
  ].flatMap((row) => (descriptors.has(`socket:[${row[9]}]`) ? [row[1]!.split(':')[0]!] : []));
}

function listDescriptors(pid: string): readonly string[] {
  const names = orEmpty(() => readdirSync(`/proc/${pid}/fd`).join(' ')).split(' ');
  return names.map((name) => orEmpty(() => readlinkSync(`/proc/${pid}/fd/${name}`)));
}

function readTable(path: string): readonly (readonly string[])[] {
  return orEmpty(() => readFileSync(path, 'utf8'))
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
}

/** A process may end while it is read. */
function orEmpty(read: () => string): string {
  try {
    return read();
  } catch {
    return '';
  }
}
