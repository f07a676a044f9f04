import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { newLife } from '../control/cluster-record.ts';
import { summarizeError, ReplabError, toReplabError } from '../control/errors/errors.ts';
import type { Methods } from '../control/message.ts';
import { forgetUsers, makePrivateDir, manualHistory, paths } from '../control/state-dir.ts';
import { diskName } from '../../replication/node-id.ts';
import type { RunningCluster } from './cluster.ts';
import { catchUp } from './lifecycle.ts';
import { Barrier } from './barrier.ts';
import { turnTo, type NextDisk } from './node-disk.ts';

interface Turned {
  /** The number of the event of the reset. */
  readonly event: number;
  removeFormers(): Promise<void>;
}

/**
 * Gives every node an empty disk with a new id, so that the cluster is as after `up`. Running nodes keep their
 * processes. All nodes halt before the first one starts again, and frames in flight are dropped, so no old data return.
 * The numbers of epochs, faults and events continue.
 *
 * The record gets the new disks of all nodes in one change, before any node halts. If a step before that fails, nothing
 * has changed. If a later step fails, the error is `reset-incomplete`.
 */
export async function resetCluster(
  cluster: RunningCluster,
  progress: (line: string) => void,
): Promise<Methods['reset']['result']> {
  const { nodes, faults, sampler, spec, proxy } = cluster;
  const from = performance.now();
  await faults.heal(null);
  const turned = new Barrier(nodes.length, () => turnToEmpty(cluster));
  const emptied = new Barrier(nodes.length, async () => {
    await Promise.all(nodes.map(({ id }) => proxy.discard(id)));
    await (await turned.done).removeFormers();
  });
  const renewed = await Promise.allSettled(nodes.map((node) => node.renew(turned, emptied)));
  const { event } = await turned.done;
  try {
    for (const one of renewed) if (one.status === 'rejected') throw one.reason;
    keepManualHistory(cluster.dir, event);
    forgetUsers(cluster.dir);
    sampler.forget();
    const led = await cluster.operator.setUp(false);
    cluster.runner.onServing?.();
    await catchUp(cluster, false, progress);
    const tookMs = Math.round(performance.now() - from);
    return {
      changed: true,
      event,
      led: led.map(({ shard, node, epoch }) => ({ shard, node, epoch })),
      epoch: led[0]?.epoch ?? null,
      tookMs,
      disks: nodes.map(({ disk }) => diskName(disk)),
    };
  } catch (error) {
    throw incomplete(spec.name, error);
  }
}

async function turnToEmpty(cluster: RunningCluster): Promise<Turned> {
  const { nodes, events } = cluster;
  const nexts: NextDisk[] = [];
  for (const { storage } of nodes) nexts.push(await storage.prepareEmpty());
  const removeFormers = await turnTo(nexts, cluster);
  // With the new id, tokens from before the reset are refused. If the record cannot be written, nodes answer that the
  // writes behind these tokens are lost.
  cluster.record.tryChange({ life: newLife() });
  return { event: events.append(null, 'reset'), removeFormers };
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
