/**
 * The files of clusters on disk. Each cluster has one directory below the state root, such as `~/.local/state/replab/demo/`:
 *
 *     cluster.json   lock   control.sock     its record, and the lock and the socket of its supervisor
 *     nodes/n1/disk-1/                       the data directory of n1
 *     logs/   history/   recording/          what has happened; `paths` has all names
 *
 * This file finds, creates and removes these directories. It never changes the files of another program there.
 */
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { clusterNamePattern } from '../../model/spec.ts';
import { closestWord } from '../../lib/closest-word.ts';
import { incarnationOf, type DiskId, type NodeId } from '../../replication/node-id.ts';
import { readRecord, type ReadRecord } from './cluster-record.ts';
import { ReplabError, stateFileError } from '../control/errors/errors.ts';
import { namedFile, namesOfFiles } from './file-names.ts';
import { copyNamePattern } from '../control/message.ts';
import { whyNotPrivate, refuseUnsafe, whyRootUnsafe, whyUnsafe } from './trust.ts';

type Env = Readonly<Record<string, string | undefined>>;

/** The directory for all clusters of this user: `$XDG_STATE_HOME/replab`, else `~/.local/state/replab`. */
export function stateRoot(env: Env = process.env): string {
  const base = env.XDG_STATE_HOME;
  return join(base !== undefined && isAbsolute(base) ? base : join(homedir(), '.local', 'state'), 'replab');
}

/**
 * The directory of a cluster, whether it exists or not. Throws `usage` if the name is not valid, and `directory-unsafe`
 * if other users may have written there.
 */
export function clusterDir(root: string, name: string): string {
  if (!clusterNamePattern.test(name)) {
    const message = `${JSON.stringify(name)} is not a valid cluster name: use at most 63 lower-case letters, digits, dots, dashes and underscores.`;
    throw new ReplabError('usage', { message });
  }
  const dir = join(root, name);
  refuseUnsafe(root, whyRootUnsafe(root));
  refuseUnsafe(dir, whyUnsafe(dir));
  return dir;
}

/** The files in a cluster's directory. */
export const paths = {
  socket: (dir: string): string => join(dir, 'control.sock'),
  lock: (dir: string): string => join(dir, 'lock'),
  events: (dir: string): string => join(dir, 'events.ndjson'),
  /** The journals of snapshots and messages. */
  recording: (dir: string): string => join(dir, 'recording'),
  /** The histories of single commands from before each `reset`. */
  formerHistories: (dir: string): string => join(dir, 'recording', 'former'),
  /** What the probes of the nodes have shown and no disk may have any more, such as lost writes. */
  observed: (dir: string): string => join(dir, 'observed.json'),
  supervisorLog: (dir: string): string => join(dir, 'logs', 'supervisor.log'),
  /** Results kept by `--save`. */
  saved: (dir: string): string => join(dir, 'saved'),
  /** The history of a load, by its id, or of single commands (`manualHistory`). */
  history: (dir: string, id: string): string => join(dir, 'history', `${id}.ndjson`),
  loadReport: (dir: string, id: string): string => join(dir, 'history', `${id}.json`),
  loadLog: (dir: string): string => join(dir, 'logs', 'loads.log'),
  histories: (dir: string): string => join(dir, 'history'),
  /** Contains the next process number for the history of single commands. */
  manualProcesses: (dir: string): string => join(dir, 'history', 'processes'),
  /** The sessions of users between commands, one file each. */
  sessions: (dir: string): string => join(dir, 'sessions'),
  /** The stores `json:NAME` of `sink`. Each incarnation of the cluster's data has its own. */
  sinks: (dir: string, incarnation: string): string => join(dir, 'sinks', incarnation),
  nodeLog: (dir: string, node: NodeId): string => join(dir, 'logs', `${node}.log`),
  /** A node's disk. Each new empty disk gets a new directory. */
  nodeData: (dir: string, node: NodeId, disk: DiskId): string =>
    join(dir, 'nodes', node, `disk-${incarnationOf(disk)}`),
  /** The disks to which `reset` returns. They are inside `nodes`, so they are removed with the nodes' data. */
  baseline: (dir: string): string => join(dir, 'nodes', 'baseline'),
  baselineDisk: (dir: string, node: NodeId): string => join(paths.baseline(dir), node),
  /** The hash of the files of `--init` that the baseline has. */
  initHash: (dir: string): string => join(paths.baseline(dir), 'init.sha256'),
  /** Contains the disks of a node, and its saved copies. */
  nodeDir: (dir: string, node: NodeId): string => join(dir, 'nodes', node),
  savedDisks: (dir: string, node: NodeId): string => join(dir, 'nodes', node, 'saved'),
  /** A copy from `disk NODE save NAME`. */
  savedDisk: (dir: string, node: NodeId, name: string): string =>
    namedFile(paths.savedDisks(dir, node), name),
} as const;

/** Creates a directory, and its parents, that only this user may enter. */
export function makePrivateDir(path: string): void {
  try {
    mkdirSync(path, { recursive: true, mode: 0o700 });
    chmodSync(path, 0o700);
  } catch (error) {
    throw stateFileError(path, error);
  }
}

/** Throws `directory-unsafe` for the first cluster that `listClusters` skips because other users may have written there. */
export function refuseUnsafeClusters(root: string): void {
  if (!existsSync(root)) return;
  for (const name of readdirSync(root)) if (clusterNamePattern.test(name)) clusterDir(root, name);
}

export interface ClusterEntry {
  readonly name: string;
  readonly dir: string;
  readonly read: ReadRecord;
}

/** All directories with a record of replab, by name. Skips those in which other users may have written. */
export function listClusters(root: string): readonly ClusterEntry[] {
  refuseUnsafe(root, whyRootUnsafe(root));
  let names: readonly string[];
  try {
    names = readdirSync(root, { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? [entry.name] : [],
    );
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw stateFileError(root, error);
  }
  return names
    .filter((name) => clusterNamePattern.test(name))
    .toSorted()
    .map((name) => ({ name, dir: join(root, name) }))
    .filter(({ dir }) => whyUnsafe(dir) === null)
    .map(({ name, dir }) => ({ name, dir, read: readRecord(dir) }))
    .filter(({ read }) => read.type !== 'missing' && read.type !== 'foreign');
}

/** `sun_path` has 108 bytes on Linux and 104 on macOS, including the final zero. */
const maxSocketPathBytes = 100;

/**
 * The path for a cluster's control socket. It is in the cluster's directory, unless that path is too long for a socket.
 * Then it is in a directory with a short path, which this creates, and which only this user can enter. Throws
 * `directory-unsafe` if that directory belongs to another user.
 */
export function chooseSocketPath(dir: string, env: Env = process.env): string {
  if (socketFitsIn(dir)) return paths.socket(dir);
  const name = `${createHash('sha256').update(dir).digest('hex').slice(0, 8)}.sock`;
  const short = shortSocketDirs(env).find(
    (path) => Buffer.byteLength(join(path, name)) <= maxSocketPathBytes,
  )!;
  makePrivateDirInShared(short);
  return join(short, name);
}

export function socketFitsIn(dir: string): boolean {
  return Buffer.byteLength(paths.socket(dir)) <= maxSocketPathBytes;
}

/** For sockets whose normal path would be too long: `$XDG_RUNTIME_DIR/replab`, or `replab-<uid>` in a folder like /tmp. */
export function shortSocketDirs(env: Env = process.env): readonly string[] {
  const runtime = env.XDG_RUNTIME_DIR;
  const own = `replab-${process.getuid?.() ?? 0}`;
  return [
    ...(runtime !== undefined && isAbsolute(runtime) ? [join(runtime, 'replab')] : []),
    ...new Set([join(tmpdir(), own), join('/tmp', own)]),
  ];
}

/** Creates a directory in a shared one like /tmp. Another user may have created it before, so this checks its owner. */
function makePrivateDirInShared(path: string): void {
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') {
      throw stateFileError(path, error);
    }
  }
  const reason = whyNotPrivate(path);
  if (reason !== null) throw new ReplabError('directory-unsafe', { path, detail: reason });
}

/** The users that have a session in this cluster. */
export function identitiesIn(dir: string): readonly string[] {
  return namesOfFiles(paths.sessions(dir), '.json');
}

/** The names of the complete copies of a node's disk. */
export function savedDisksOf(dir: string, node: NodeId): readonly string[] {
  return namesOfFiles(paths.savedDisks(dir, node)).filter((name) => copyNamePattern.test(name));
}

/** The id of the history of single commands, such as `replab put`. */
export const manualHistory = 'manual';

/** Removes the sessions and the history of single commands, which belong to data that no longer exist. */
export function forgetUsers(dir: string): void {
  for (const path of [paths.sessions(dir), paths.history(dir, manualHistory), paths.manualProcesses(dir)]) {
    removeTree(path);
  }
}

/** All names that replab creates in a cluster's directory. Other files there are not from replab. */
const ownNames: readonly string[] = [
  'client',
  'cluster.json',
  'cluster.json.new',
  'control.sock',
  'control.sock~',
  'events.ndjson',
  'history',
  'lock',
  'logs',
  'nodes',
  'observed.json',
  'observed.json.new',
  'recording',
  'saved',
  'sessions',
  'sinks',
];

export function foreignFilesIn(dir: string): readonly string[] {
  return readdirSync(dir).filter((name) => !ownNames.includes(name));
}

/**
 * Throws `state-foreign` if the directory, which need not exist, has another program's `cluster.json`, or other files and no
 * record. A truncated record, or data of nodes without a record, come from a damaged cluster, which `down` may remove.
 */
export function refuseForeignDirectory(dir: string): void {
  if (statSync(dir, { throwIfNoEntry: false })?.isDirectory() !== true) return;
  const read = readRecord(dir);
  if (read.type === 'foreign') throw new ReplabError('state-foreign', { path: dir, detail: read.reason });
  const [stranger] = read.type === 'missing' ? foreignFilesIn(dir) : [];
  if (stranger === undefined) return;
  throw new ReplabError('state-foreign', { path: dir, detail: `It holds ${stranger}, and no cluster.json` });
}

/**
 * Removes a cluster's directory with its data, and its socket. First it renames the directory, so that a killed removal
 * never leaves half of a cluster. If there are files that are not from replab, it removes only replab's own files.
 */
export async function removeClusterDir(dir: string, socket: string | null): Promise<void> {
  finishRemoval(dir);
  try {
    if (socket !== null && dirname(socket) !== dir) rmSync(socket, { force: true });
    if (!existsSync(dir)) return;
    if (foreignFilesIn(dir).length > 0) {
      for (const name of ownNames) removeTree(join(dir, name));
      return;
    }
    renameSync(dir, removedPath(dir));
  } catch (error) {
    throw stateFileError(dir, error);
  }
  // A real engine has thousands of files, and each removal may wait for the disk. This call overlaps the waits.
  await rm(removedPath(dir), { recursive: true, force: true }).catch(() => {});
  finishRemoval(dir);
}

/** The error for an unknown cluster, with the names of all clusters and the most similar one. */
export function noSuchCluster(root: string, cluster: string): ReplabError {
  const names = listClusters(root).map(({ name }) => name);
  const meant = closestWord(cluster, names);
  return new ReplabError('no-such-cluster', { cluster, names: names.join(', '), meant });
}

/** Finishes a removal that was killed. Returns whether there was one. */
export function finishRemoval(dir: string): boolean {
  const path = removedPath(dir);
  try {
    if (!existsSync(path)) return false;
    removeTree(path);
    return true;
  } catch (error) {
    throw stateFileError(path, error);
  }
}

/** The path of a directory during its removal. No cluster can have this name. */
function removedPath(dir: string): string {
  return join(dirname(dir), `.${basename(dir)}~removed`);
}

const maxRemovals = 1000;

/** If another process deletes in the same tree, `rmSync` stops at the first missing file without an error. */
export function removeTree(path: string): void {
  for (let tries = 0; tries < maxRemovals; tries += 1) {
    rmSync(path, { recursive: true, force: true, maxRetries: 5, retryDelay: 20 });
    if (!existsSync(path)) return;
  }
  throw new Error(`${path} still exists after its removal`);
}

/** The names of all histories of a cluster: those of loads in the order in which they began, and then `manual`. */
export function historiesOf(dir: string): readonly string[] {
  try {
    return readdirSync(paths.histories(dir))
      .flatMap((name) => (name.endsWith('.ndjson') ? [name.slice(0, -'.ndjson'.length)] : []))
      .toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
