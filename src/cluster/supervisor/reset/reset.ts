/**
 * `replab reset` returns the cluster to its baseline, the data after `--init` and `--setup`, or empties it if it has none.
 * Leaders and settings are again those of `up`. The numbers of epochs, faults and events continue. There are three ways:
 *
 *     resetInPlace    with a baseline: the running servers restore it, as PostgreSQL does from template databases
 *     emptyInPlace    without one: the running servers delete their data, as CouchDB does
 *     replaceDisks    every node gets a new disk; the fallback if a way in place would leave a trace, or has failed
 */
import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { newIncarnation, type BaselineRecord } from '../../state/cluster-record.ts';
import { summarizeError, ReplabError, toReplabError } from '../../control/errors/errors.ts';
import type { Methods } from '../../control/message.ts';
import { forgetUsers, makePrivateDir, manualHistory, paths } from '../../state/state-dir.ts';
import { diskName } from '../../../replication/node-id.ts';
import type { RunningCluster } from '../cluster.ts';
import { catchUp } from '../lifecycle.ts';
import { Barrier } from './barrier.ts';
import { switchDisks, type NextDisk } from '../nodes/node-disk.ts';
import { findBaselineControl, prepareBaselineDisks, readFingerprints } from './baseline.ts';
import type { Led } from '../operator.ts';

interface Switched {
  /** The number of the event of the reset. */
  readonly event: number;
  removeFormers(): Promise<void>;
}

type Progress = (line: string) => void;

/** `usesRows`: a sweep also allows that each server restores its own rows (`kept-rows.ts`). */
export async function resetCluster(
  cluster: RunningCluster,
  { empty = false, usesRows = false }: Methods['reset']['params'],
  progress: Progress,
): Promise<Methods['reset']['result']> {
  const { nodes, faults, record, sampler, keptRows } = cluster;
  const from = performance.now();
  const baseline = empty ? undefined : record.now.baseline;
  await faults.heal(null);

  const inPlace =
    baseline === undefined
      ? await emptyInPlace(cluster, progress)
      : await sampler.withoutDigests(() => resetInPlace(cluster, baseline, usesRows, progress));
  const { event, led } =
    inPlace ??
    (await replaceDisks(cluster, baseline, progress).finally((): unknown => keptRows.admitClients()));

  const { obstacle } = keptRows;
  if (usesRows && baseline !== undefined && inPlace === null) await keptRows.keep();
  return {
    changed: true,
    event,
    led: led.map(({ shard, node, epoch }) => ({ shard, node, epoch })),
    epoch: led[0]?.epoch ?? null,
    tookMs: Math.round(performance.now() - from),
    disks: nodes.map(({ disk }) => diskName(disk)),
    baseline: baseline !== undefined,
    inPlace: inPlace !== null,
    ...(usesRows && obstacle !== null && { obstacle }),
  };
}

interface Renewed {
  readonly event: number;
  /** The leader of each shard. */
  readonly led: readonly Led[];
}

/** Null if the result would differ from the baseline, or on a failure. New disks then replace whatever is left. */
async function resetInPlace(
  cluster: RunningCluster,
  baseline: BaselineRecord,
  usesRows: boolean,
  progress: Progress,
): Promise<Renewed | null> {
  const { fingerprints } = baseline;
  const servers = cluster.nodes.flatMap((node) => findBaselineControl(node)?.inPlace ?? []);
  try {
    if (usesRows && (await cluster.keptRows.restore())) {
      const event = beginIncarnation(cluster, baseline, true);
      await cluster.keptRows.admitClients();
      return await resumeService(cluster, event, baseline, progress);
    }

    // A fingerprint covers all that a running server cannot restore, so each must be as at the baseline.
    if (fingerprints === null) return null;
    if (!isDeepStrictEqual(await readFingerprints(cluster), fingerprints)) return null;
    const event = beginIncarnation(cluster, baseline, true);
    await Promise.all(servers.map((server) => server.closeClients()));
    await servers[0]!.restore();
    return await resumeService(cluster, event, baseline, progress);
  } catch (error) {
    console.error(error);
    return null;
  }
}

/** Empties the running servers. Null if some state would remain, or on a failure. */
async function emptyInPlace(cluster: RunningCluster, progress: Progress): Promise<Renewed | null> {
  try {
    const empty = await cluster.operator.planEmptying?.();
    if (empty == null) return null;
    const event = beginIncarnation(cluster, undefined);
    // Clients of the old data must not go on with their connections.
    await Promise.all(cluster.nodes.map(({ id }) => cluster.proxy.discard(id)));
    await empty();
    return await resumeService(cluster, event, undefined, progress);
  } catch (error) {
    console.error(error);
    return null;
  }
}

/**
 * Gives every node a disk with a new id. Running nodes keep their processes. All nodes halt before the first one starts
 * again, and frames in flight are dropped, so no old data return.
 *
 * The record gets the new disks of all nodes in one change, before any node halts. If a step before that fails, nothing
 * has changed. If a later step fails, the error is `reset-incomplete`.
 */
async function replaceDisks(
  cluster: RunningCluster,
  baseline: BaselineRecord | undefined,
  progress: Progress,
): Promise<Renewed> {
  const { nodes, spec, proxy, record } = cluster;
  const disksSwitched = new Barrier(nodes.length, () => switchToNewDisks(cluster, baseline));
  const allHalted = new Barrier(nodes.length, async () => {
    await Promise.all(nodes.map(({ id }) => proxy.discard(id)));
    await (await disksSwitched.done).removeFormers();
  });
  const started = await Promise.allSettled(nodes.map((node) => node.renew(disksSwitched, allHalted)));
  const { event } = await disksSwitched.done;
  try {
    for (const start of started) if (start.status === 'rejected') throw start.reason;
    const renewed = await resumeService(cluster, event, baseline, progress);
    // After `node add` or `node rm`, this lets the next reset be in place again.
    if (baseline !== undefined && !isDeepStrictEqual(Object.keys(baseline.fingerprints ?? {}), spec.nodes))
      record.tryChange({
        baseline: { ...record.now.baseline!, fingerprints: await readFingerprints(cluster) },
      });
    return renewed;
  } catch (error) {
    throw incomplete(spec.name, error);
  }
}

async function switchToNewDisks(
  cluster: RunningCluster,
  baseline: BaselineRecord | undefined,
): Promise<Switched> {
  const nexts: NextDisk[] = [];
  if (baseline === undefined)
    for (const { storage } of cluster.nodes) nexts.push(await storage.prepareEmpty());
  else nexts.push(...(await prepareBaselineDisks(cluster, baseline.nodes)));
  const removeFormers = await switchDisks(nexts, cluster);
  return { event: beginIncarnation(cluster, baseline), removeFormers };
}

/**
 * Gives the data a new id (`life` in the record), so that session tokens from before the reset are refused. If the record
 * cannot be written, nodes reply that the writes behind these tokens are lost. Returns the number of the event.
 */
function beginIncarnation(
  { record, events }: RunningCluster,
  baseline: BaselineRecord | undefined,
  inPlace = false,
): number {
  const incarnation = newIncarnation();
  record.tryChange({ life: incarnation, ...(baseline && { baseline: { ...baseline, life: incarnation } }) });
  return events.append(
    null,
    'reset',
    baseline === undefined ? {} : { baseline: true, ...(inPlace && { inPlace }) },
  );
}

async function resumeService(
  cluster: RunningCluster,
  event: number,
  baseline: BaselineRecord | undefined,
  progress: Progress,
): Promise<Renewed> {
  keepManualHistory(cluster.dir, event);
  forgetUsers(cluster.dir);
  cluster.sampler.forget();
  const led = await cluster.operator.setUp(false, baseline !== undefined);
  cluster.runner.onServing?.();
  await catchUp(cluster, false, progress);
  return { event, led };
}

/** Moves the history of single commands into the recording, under the number of the reset's event. */
function keepManualHistory(dir: string, event: number): void {
  const path = paths.history(dir, manualHistory);
  if (!existsSync(path)) return;
  try {
    makePrivateDir(paths.formerHistories(dir));
    renameSync(path, join(paths.formerHistories(dir), `${manualHistory}-${event}.ndjson`));
  } catch (error) {
    // The reset matters more than the recording.
    console.error(error);
  }
}

function incomplete(cluster: string, error: unknown): ReplabError {
  const detail = summarizeError(toReplabError(error));
  return new ReplabError('reset-incomplete', { cluster, detail }, { cause: error });
}
