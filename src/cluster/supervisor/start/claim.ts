/**
 * The first step of a supervisor: it locks the cluster's directory, and writes the record, `cluster.json`. Only the holder
 * of the lock writes a record, so two `up` with the same name need no protocol between them: one gets `cluster-exists`.
 *
 * The directory may be new, or have data from `down --keep` or from a supervisor that has died. Such data stay, after their
 * leftover processes have been ended and their files have been migrated to this release.
 */
import { existsSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { formatLatency } from '../../../model/latency.ts';
import { formatRegions } from '../../../model/regions.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import { recordOrThrow } from '../../state/attach.ts';
import {
  lineFormats,
  newIncarnation,
  newMark,
  newToken,
  readRecord,
  recordSchema,
  type ClusterRecord,
  type ReadRecord,
} from '../../state/cluster-record.ts';
import type { DirLock } from '../../state/dir-lock.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { identify } from '../../os/process-identity.ts';
import { endProcesses, lockCluster } from '../../state/leftovers.ts';
import {
  chooseSocketPath,
  finishRemoval,
  makePrivateDir,
  noSuchCluster,
  paths,
  refuseForeignDirectory,
  removeClusterDir,
} from '../../state/state-dir.ts';
import { assert } from '../../../lib/assert.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { renewKeptOptions } from '../../../replication/options/check-options.ts';
import { diskOf } from '../../../replication/node-id.ts';
import { removeNodeDir, removeOtherDisks } from '../nodes/node-disk.ts';
import { openRecordFile, type RecordFile } from '../record-file.ts';
import { continueRecordingClock } from '../recording/recording-origin.ts';
import { cleanUpServers } from './clean-up-servers.ts';
import { completeSpec } from './spec.ts';
import type { Attachment } from '../../state/attachment.ts';
import { migrateCluster, type MigrationWatch } from './migrate-cluster.ts';
import { keepKnownOptions } from '../nodes/attached.ts';
import type { SupervisorKind } from '../supervisor-kind.ts';
import { withProcesses } from '../../os/process-view.ts';

/** The directory of a cluster, which this process has locked. */
export interface Claim {
  readonly lock: DirLock;
  readonly record: RecordFile;
  readonly kind: SupervisorKind;
  /** The cluster had data before this start. */
  readonly kept: boolean;
  /** The values of `--config` before this start. */
  readonly keptConfig: ClusterSpec['config'];
  /** This start has brought the data to a newer schema. */
  readonly migrated: boolean;
  /** The number of processes that a dead supervisor had left, and that the claim has ended. */
  readonly reaped: number;
}

export interface ClaimOptions extends MigrationWatch {
  readonly attached?: Attachment | undefined;
  /**
   * The options that the user gives for this start. With kept data, those on which nodes act by themselves
   * (`actsWithoutRequest`) go into the record before any node starts. The others follow later, as by `replab set`.
   */
  readonly settings?: ModeOptions | undefined;
  /** Loads the code for a mode and an engine. Kept data decide these, so they are known only under the lock. */
  loadKind(spec: ClusterSpec): Promise<SupervisorKind>;
}

/**
 * Creates the directory if it is missing. Existing data must match `spec`. Null accepts any data, but refuses a directory
 * without data.
 */
export async function claimCluster(
  dir: string,
  name: string,
  spec: ClusterSpec | null,
  { attached, settings = {}, loadKind, ...watch }: ClaimOptions,
): Promise<Claim> {
  refuseForeignDirectory(dir);
  const lock = await createAndLock(dir);
  if (lock === null) throw new ReplabError('cluster-exists', { cluster: name });
  try {
    finishRemoval(dir);
    // An unfinished `down` may have removed the directory of the log.
    makePrivateDir(dirname(paths.supervisorLog(dir)));
    const existing = existingRecord(readRecord(dir), name, dir);
    if (existing === null && spec === null) throw noSuchCluster(dirname(dir), name);
    if (existing !== null && attached !== undefined)
      throw new ReplabError('cluster-exists', { cluster: name });

    // End what a dead supervisor has left, but search no processes of kept data. They have none, and any with their
    // mark would belong to a running copy of the directory.
    const reaped =
      existing === null || existing.phase === 'kept' ? 0 : (await endProcesses(name, existing)).ended;
    const kind = await loadKind(existing?.spec ?? spec!);
    // The reaper, the process that cleans up after a dead supervisor, may have died with it.
    if (existing?.reaper !== undefined) await cleanUpServers(dir, existing, kind.hosting);

    const next = await withProcesses(() =>
      existing === null
        ? freshRecord(dir, kind, spec!, attached)
        : takenOver(dir, kind, existing, spec, settings),
    );
    // The migration comes before the first write of the new record, so that data which it refuses stay unchanged.
    const migrated = existing !== null && (await migrateCluster(dir, existing, next, kind.hosting, watch));
    const record = openRecordFile(dir, next, lock);

    for (const node of record.now.nodes) {
      const hadDir = existsSync(paths.nodeDir(dir, node.id));
      makePrivateDir(paths.nodeData(dir, node.id, node.disk));
      if (hadDir) await removeOtherDisks(dir, node.id, node.disk);
    }
    for (const node of record.now.removed ?? []) await removeNodeDir(dir, node);
    return {
      lock,
      record,
      kind,
      kept: existing !== null,
      keptConfig: existing?.spec.config,
      migrated,
      reaped,
    };
  } catch (error) {
    // The directory has no data of a cluster, so this claim has created it.
    if (lock.isOurs() && readRecord(dir).type === 'missing' && isBare(dir)) await removeClusterDir(dir, null);
    lock.release();
    throw error;
  }
}

/** Creates the directory if it is missing, and locks it. Tries again if a `down` removes the directory in between. */
async function createAndLock(dir: string): Promise<DirLock | null> {
  for (let tries = 1; ; tries += 1) {
    makePrivateDir(dir);
    try {
      return await lockCluster(dir);
    } catch (error) {
      if (existsSync(dir) || tries === 10) throw error;
    }
  }
}

function existingRecord(read: ReadRecord, name: string, dir: string): ClusterRecord | null {
  if (read.type === 'missing') return null;
  return recordOrThrow(read, name, dirname(dir));
}

function freshRecord(
  dir: string,
  kind: SupervisorKind,
  spec: ClusterSpec,
  attached: Attachment | undefined,
): ClusterRecord {
  const complete = completeSpec(spec, kind);
  return {
    schema: recordSchema,
    formats: lineFormats,
    ...(attached === undefined
      ? { spec: complete }
      : { spec: keepKnownOptions(kind.descriptor, complete), attached }),
    token: newToken(),
    life: newIncarnation(),
    phase: 'starting',
    supervisor: self(),
    socket: chooseSocketPath(dir),
    faults: [],
    nextFault: 1,
    recording: continueRecordingClock(dir, undefined),
    highestEpoch: 0,
    nodes: complete.nodes.map((id) => ({ id, disk: diskOf(id), process: null })),
  };
}

/** The record for a cluster with existing data. It has no faults, because they ended with the proxy that applied them. */
function takenOver(
  dir: string,
  kind: SupervisorKind,
  record: ClusterRecord,
  spec: ClusterSpec | null,
  settings: ModeOptions,
): ClusterRecord {
  if (spec !== null) refuseIfDifferent(record.spec, completeSpec(spec, kind));
  const { spec: kept, configuration } = record;
  return {
    ...record,
    ...(configuration && {
      configuration: {
        ...configuration,
        options: renewKeptOptions(kind.descriptor, configuration.options, settings, 'actsWithoutRequest'),
      },
    }),
    spec:
      spec === null
        ? kept
        : {
            ...kept,
            options: renewKeptOptions(kind.descriptor, kept.options, spec.options),
            ...(spec.config && { config: spec.config }),
            ...(spec.program && { program: spec.program }),
            ...(spec.lagMs !== undefined && { lagMs: spec.lagMs, lagNode: spec.lagNode }),
          },
    ...(record.phase === 'kept' && { wasKept: true }),
    formats: lineFormats,
    mark: newMark(),
    phase: 'starting',
    supervisor: self(),
    socket: chooseSocketPath(dir),
    faults: [],
    nodes: record.nodes.map((node) => ({ ...node, process: null })),
    loads: [],
    recording: continueRecordingClock(dir, record.recording),
  };
}

/**
 * Throws `kept-differs` if a fixed setting differs from that of the existing data. Live settings do not matter here:
 * they are in the log, and keep their values.
 */
function refuseIfDifferent(kept: ClusterSpec, asked: ClusterSpec): void {
  const texts = (spec: ClusterSpec) => ({
    mode: spec.mode,
    engine: spec.engine,
    nodes: String(spec.nodes),
    shards: String(spec.shards),
    durability: spec.durability,
    regions: spec.regions === undefined ? 'none' : formatRegions(spec.regions),
    latency: formatLatency(spec.regions?.latencyMs ?? {}).join(','),
  });
  const before = texts(kept);
  const now = texts(asked);
  for (const field of Object.keys(before) as (keyof typeof before)[]) {
    if (before[field] === now[field]) continue;
    throw new ReplabError('kept-differs', {
      cluster: kept.name,
      field,
      kept: before[field],
      asked: now[field],
    });
  }
}

function self(): ClusterRecord['supervisor'] {
  const identity = identify(process.pid);
  assert(identity !== null, 'a running process has an identity');
  return identity;
}

function isBare(dir: string): boolean {
  return readdirSync(dir).every((name) => ['lock', 'logs', 'cluster.json.new'].includes(name));
}
