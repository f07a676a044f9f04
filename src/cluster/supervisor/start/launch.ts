/**
 * Runs in the process of `replab up`, and starts the supervisor, the cluster's background process:
 *
 *     1. It spawns the supervisor, and sends it the specification over IPC.
 *     2. The supervisor replies when it listens on its control socket.
 *     3. The request `ready` on that socket returns when every follower has caught up. Then the IPC channel closes.
 *
 * `up` starts everything or nothing. If the channel closes earlier, as after Ctrl-C or SIGKILL, the supervisor takes down
 * what it has started, and keeps the data from before. So it needs no timeout to notice that `up` is gone.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { dirname } from 'node:path';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import { connectControl, type ControlClient } from '../../control/client.ts';
import { readRecord, type ReadRecord } from '../../state/cluster-record.ts';
import { errorFromWire, ReplabError } from '../../control/errors/errors.ts';
import { keepCluster, removeCluster } from '../../state/leftovers.ts';
import { clusterDir, makePrivateDir, paths, refuseForeignDirectory } from '../../state/state-dir.ts';
import { openFile } from '../../os/open-file.ts';
import { entryFile } from '../../os/entries.ts';
import { lastWords } from '../../servers/process/log-tail.ts';
import { releaseMessage, type FromSupervisor, type ToSupervisor } from './launch-message.ts';
import { refuseTooLowLimits } from './machine-limits.ts';
import type { Installation } from '../../servers/kind.ts';
import { buildSupervisorEnv } from './supervisor-env.ts';
import type { Attachment } from '../../state/attachment.ts';
import type { AddressChoice } from '../../../model/address.ts';
import { within } from '../../os/poll.ts';
import type { Claim } from './claim.ts';

/** After a failed start the supervisor has this long to end its processes. Then they are all killed. */
const orderlyMs = 1000;

export interface LaunchOptions {
  readonly root: string;
  readonly name: string;
  /** Null: the specification of the kept data. */
  readonly spec: ClusterSpec | null;
  /** The programs of a real engine. The supervisor cannot search them, as that depends on the working directory. */
  readonly installation?: Installation | undefined;
  /** The servers of a cluster that runs elsewhere. */
  readonly attached?: Attachment;
  /** As for `up --foreground`: the cluster ends with this process, even if that is killed. Data from before the start stay. */
  readonly bound?: boolean;
  /** False: the cluster records no messages and no snapshots. */
  readonly isRecorded?: boolean;
  readonly address?: AddressChoice;
  /** See `ClaimOptions.settings`. */
  readonly settings?: ToSupervisor['settings'];
  /** An abort takes down the cluster that is starting, and `launchCluster` rejects with the reason of the signal. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (line: string) => void;
}

export interface Launched extends Pick<Claim, 'kept' | 'migrated' | 'reaped'> {
  readonly client: ControlClient;
  readonly dir: string;
  readonly spec: ClusterSpec;
  readonly snapshot: Snapshot;
  /** The number of the event `up`. */
  readonly event: number;
  /** Lets a bound cluster outlive this process. False: it has ended already. */
  release(): Promise<boolean>;
}

/** If this throws a `ReplabError`, no process of the cluster is left. */
export async function launchCluster(options: LaunchOptions): Promise<Launched> {
  const dir = clusterDir(options.root, options.name);
  const before = readRecord(dir);
  refuseTooLowLimits(nodesOf(before, options));
  options.signal?.throwIfAborted();

  const child = spawnSupervisor(dir);
  const exited = once(child, 'exit').catch(() => {});
  const abort = Promise.withResolvers<never>();
  abort.promise.catch(() => {});
  const onAbort = (): void => abort.reject(options.signal?.reason);
  options.signal?.addEventListener('abort', onAbort, { once: true });

  let client: ControlClient | null = null;
  try {
    const listening = await Promise.race([greet(child, dir, options), abort.promise]);
    const { spec, kept, migrated, reaped, event } = listening;
    client = await connectControl({
      socketPath: listening.socket,
      token: listening.token,
      cluster: options.name,
    });
    const onItem = ({ progress }: { readonly progress: string }): void => options.onProgress?.(progress);
    const snapshot = await Promise.race([client.request('ready', {}, { onItem }), abort.promise]);

    if (options.bound !== true) child.disconnect();
    child.channel?.unref();
    child.unref();
    return { client, dir, spec, snapshot, kept, migrated, reaped, event, release: () => release(child) };
  } catch (error) {
    client?.close();
    // When the channel closes, the supervisor takes down what it has started, and exits.
    if (child.connected) child.disconnect();
    await within(exited, orderlyMs);
    if (child.kill('SIGKILL')) {
      await exited;
      await endAbandoned(options, child.pid, before.type === 'record');
    }
    throw error;
  } finally {
    options.signal?.removeEventListener('abort', onAbort);
  }
}

async function release(child: ChildProcess): Promise<boolean> {
  const error = await new Promise((resolve) => {
    child.send(releaseMessage, resolve);
  });
  if (child.connected) child.disconnect();
  return error === null;
}

/** Ends the processes that a killed supervisor had started, and removes its cluster. Data from before the start stay. */
async function endAbandoned({ root, name }: LaunchOptions, pid: number | undefined, hadData: boolean) {
  const read = readRecord(clusterDir(root, name));
  // The killed supervisor had not written a record yet, so this one belongs to another supervisor.
  if (read.type === 'record' && read.record.supervisor.pid !== pid) return;
  try {
    await (hadData ? keepCluster : removeCluster)(root, name);
  } catch {
    // The directory is gone, or belongs to another cluster. The caller reports the error that came first.
  }
}

/**
 * The number of nodes in the specification, or else in the kept data. If both are missing, the supervisor refuses the
 * start.
 */
function nodesOf(read: ReadRecord, { spec }: LaunchOptions): number {
  const kept = read.type === 'record' ? read.record.spec.nodes.length : 0;
  return spec?.nodes.length ?? kept;
}

function spawnSupervisor(dir: string): ChildProcess {
  const logFile = paths.supervisorLog(dir);
  refuseForeignDirectory(dir);
  makePrivateDir(dirname(logFile));
  using log = openFile(logFile, 'a', 0o600);
  // Not execa, which is made for commands with a result. The daemon outlives this process.
  return spawn(process.execPath, [entryFile('supervisor'), dir], {
    cwd: '/',
    env: buildSupervisorEnv(process.env),
    detached: true,
    stdio: ['ignore', log.fd, log.fd, 'ipc'],
  });
}

type Listening = FromSupervisor & { readonly type: 'listening' };

/**
 * Tells the supervisor what to start. Resolves when the supervisor listens. Otherwise rejects with the error that it
 * sends, or with the end of its log.
 */
function greet(child: ChildProcess, dir: string, options: LaunchOptions): Promise<Listening> {
  const { name, onProgress } = options;
  return new Promise((resolve, reject) => {
    const failed = (): void => {
      const detail = lastWords(paths.supervisorLog(dir));
      reject(new ReplabError('supervisor-failed', { cluster: name, ...(detail === null ? {} : { detail }) }));
    };
    child.once('error', failed);
    child.once('exit', failed);
    child.on('message', (message) => {
      const reply = message as FromSupervisor;
      if (reply.type === 'progress') onProgress?.(reply.line);
      else if (reply.type === 'listening') resolve(reply);
      else reject(errorFromWire(reply.code, reply.facts));
    });
    const start: ToSupervisor = {
      type: 'start',
      spec: options.spec,
      installation: options.installation,
      attached: options.attached,
      address: options.address,
      settings: options.settings,
      isRecorded: options.isRecorded,
      bound: options.bound ?? false,
    };
    child.send(start, () => {});
  });
}
