/**
 * The baseline is the state of the data after `--init` and `--setup`, to which `replab reset` returns. This file saves it, and
 * makes new disks from it. It is a copy of all disks, made while all nodes are frozen, or an export of the first node.
 *
 * It also saves a *fingerprint* of each server: a hash of all that the server cannot restore while it runs, such as its role.
 * While the fingerprints are unchanged, a reset can be *in place*, without new disks and without a restart.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Methods } from '../../control/message.ts';
import { within } from '../../os/poll.ts';
import { makePrivateDir, manualHistory, paths, removeTree } from '../../state/state-dir.ts';
import type { BaselineControl } from '../../servers/baseline-control.ts';
import { toDiskError } from '../../servers/disks/disk-failure.ts';
import type { RunningCluster } from '../cluster.ts';
import { catchUp } from '../lifecycle.ts';
import { freeze, type NextDisk } from '../nodes/node-disk.ts';
import type { ManagedNode } from '../nodes/node.ts';

type Progress = (line: string) => void;

/** Reading the fingerprints is given up after this time, because a server may be waiting for a client's lock. */
const fingerprintMs = 5000;

export function findBaselineControl({ process }: ManagedNode): BaselineControl | undefined {
  return process?.control?.baseline;
}

/** Saves the data for `reset`. The caller has waited until all nodes have them. */
export async function saveBaseline(
  cluster: RunningCluster,
  { keepsRows = false }: Methods['baseline']['params'],
  progress: Progress,
): Promise<Methods['baseline']['result']> {
  const { nodes, record, dir, events } = cluster;
  const first = nodes[0]!;
  const control = findBaselineControl(first);

  progress('saving the baseline');
  const fromMs = performance.now();
  removeTree(paths.baseline(dir));
  await cluster.keptRows.begin(keepsRows);
  if (control?.exportTo === undefined) await copyDisks(cluster, progress);
  else await fillSaved(cluster, first.id, (to) => control.exportTo!(to));
  const saved = control?.exportTo === undefined ? nodes : [first];

  const fingerprints = await readFingerprints(cluster);
  await cluster.keptRows.keep();
  markManualHistory(dir);
  record.change({
    baseline: {
      nodes: saved.map(({ id }) => id),
      regions: record.now.spec.regions?.of ?? {},
      fingerprints,
      life: record.now.life,
    },
  });
  const tookMs = Math.ceil(performance.now() - fromMs);
  return { changed: true, event: events.append(null, 'baseline-saved', { tookMs }) };
}

/**
 * Notes in the header of the history of single commands that the cluster had data before it. The file exists if
 * `--setup` has run a command such as `replab put`, but it lacks the writes of `--init` and of other clients.
 */
function markManualHistory(dir: string): void {
  const path = paths.history(dir, manualHistory);
  if (!existsSync(path)) return;
  const mark = (header: string): string =>
    JSON.stringify({ ...(JSON.parse(header) as object), hadData: true });
  writeFileSync(path, readFileSync(path, 'utf8').replace(/^.+/, mark));
}

async function copyDisks(cluster: RunningCluster, progress: Progress): Promise<void> {
  const { nodes, record, runner, sampler } = cluster;
  const leader = nodes.find(({ id }) => id === record.now.writers?.node);
  await (leader && findBaselineControl(leader))?.inPlace?.keep();
  await catchUp(cluster, false, progress);

  const ways = await Promise.all(nodes.map(async (node) => await findBaselineControl(node)?.prepareCopy?.()));
  // Without `servedLife` the nodes do not count as serving, so the silence of the leader causes no failover.
  record.change({ servedLife: undefined });
  if (ways.includes('stop')) for (const node of nodes) await node.stop();
  const thaws = await Promise.all(nodes.map(({ process }) => freeze(process)));
  const copies = await Promise.allSettled(
    nodes.map(({ id, storage }) => fillSaved(cluster, id, (to) => runner.disk.copy(storage.dir, to, null))),
  );
  await Promise.all(thaws.map((thaw) => thaw()));
  for (const copy of copies) if (copy.status === 'rejected') throw copy.reason;

  await Promise.all(nodes.map((node) => node.start()));
  await catchUp(cluster, false, progress);
  runner.onServing?.();
  await sampler.fresh();
}

async function fillSaved(
  { dir, spec }: RunningCluster,
  node: NodeId,
  fill: (to: string) => Promise<unknown>,
): Promise<void> {
  const path = paths.baselineDisk(dir, node);
  makePrivateDir(path);
  await fill(path).catch((error: unknown) => {
    throw toDiskError(error, { cluster: spec.name, node, path });
  });
}

/** Null unless the first node leads, and all nodes could take part in a reset in place. */
export async function readFingerprints({
  nodes,
  record,
}: RunningCluster): Promise<Readonly<Record<NodeId, string>> | null> {
  if (record.now.writers?.node !== nodes[0]!.id || nodes.some(({ state }) => state !== 'running'))
    return null;
  const reading = Promise.all(
    nodes.map(async (node) => (await findBaselineControl(node)?.inPlace?.readFingerprint()) ?? null),
  );
  const all = await within(reading, fingerprintMs).catch(() => null);
  return all === null || all.includes(null)
    ? null
    : Object.fromEntries(nodes.map(({ id }, i) => [id, all[i]!]));
}

/** Makes a new disk for each node from those of `saved`. A node that was added later copies the data when it starts. */
export async function prepareBaselineDisks(
  { nodes, operator, dir }: RunningCluster,
  saved: readonly NodeId[],
): Promise<readonly NextDisk[]> {
  const prepared = await Promise.allSettled(
    nodes.map(({ id, storage }, i) => {
      // A node without a saved disk starts empty, except the first node, which takes that of another.
      const substitute = i === 0 ? saved[0]! : null;
      const usual = saved.includes(id) ? id : substitute;
      const from = operator.chooseSavedDisk?.(id, saved) ?? usual;
      return from === null ? storage.prepareEmpty() : storage.prepareFrom(paths.baselineDisk(dir, from));
    }),
  );
  const nexts = prepared.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  try {
    for (const result of prepared) if (result.status === 'rejected') throw result.reason;
    operator.fitSavedDisks?.(nexts, saved);
    return nexts;
  } catch (error) {
    for (const next of nexts) removeTree(next.dir);
    throw error;
  }
}
