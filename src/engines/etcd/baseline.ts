/**
 * Saves and restores the baseline of an etcd cluster: the data to which `replab reset` returns. A copy of a disk would not
 * do, because it names all other members, and these may change. So the baseline is a JSON file with the keys and leases,
 * which the first node writes into the new cluster.
 */
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { withEtcdGateway, type EtcdGateway } from './gateway.ts';
import { readEtcdPages, type EtcdPair } from './keys.ts';

type SavedPair = EtcdPair & { readonly create_revision?: string; readonly lease?: string };

interface EtcdBaseline {
  readonly leases: readonly { readonly ID: string; readonly TTL: string }[];
  readonly pairs: readonly SavedPair[];
}

const baselineFile = 'baseline.json';
/** A transaction stays below the default limits of etcd. */
const batchLimits = { pairs: 128, chars: 500_000 };

export async function exportEtcdBaseline(gateway: EtcdGateway, to: string): Promise<void> {
  const pairs: SavedPair[] = [];
  for await (const { kvs = [] } of readEtcdPages(gateway)) pairs.push(...kvs);
  const listed = await gateway.call<Partial<EtcdBaseline>>('lease/leases');
  const leases = [];
  for (const { ID } of listed.leases ?? []) {
    const { grantedTTL: TTL } = await gateway.call<{ readonly grantedTTL?: string }>('lease/timetolive', {
      ID,
    });
    if (TTL !== undefined) leases.push({ ID, TTL });
  }
  // A key stays if it has no lease, or one that has not expired meanwhile.
  const living = new Set([undefined, ...leases.map(({ ID }) => ID)]);
  const baseline: EtcdBaseline = {
    leases,
    pairs: pairs
      .filter(({ lease }) => living.has(lease))
      .toSorted((a, b) => Number(a.create_revision) - Number(b.create_revision)),
  };
  await writeFile(join(to, baselineFile), JSON.stringify(baseline), { mode: 0o600 });
}

/** Writes the keys, if the disk of this node has just come from the baseline. */
export async function importEtcdBaseline({ dir, endpoint, signal }: ServerNode): Promise<void> {
  const file = join(dir, baselineFile);
  if (!existsSync(file)) return;
  const { leases, pairs } = JSON.parse(await readFile(file, 'utf8')) as EtcdBaseline;
  // After a failure, a later start must not write them over newer values.
  await rm(file);
  await withEtcdGateway(endpoint, signal, async (gateway) => {
    for (const lease of leases) await gateway.call('lease/grant', lease);
    for (const batch of splitIntoBatches(pairs))
      await gateway.call('kv/txn', {
        success: batch.map(({ key, value, lease }) => ({ request_put: { key, value, lease } })),
      });
  });
}

/**
 * Each batch becomes one transaction, and so gets one revision. Keys that were created in different revisions never
 * share a batch, because etcd's queues and locks order their keys by `create_revision`.
 */
function* splitIntoBatches(pairs: readonly SavedPair[]): Generator<readonly SavedPair[]> {
  let batch: SavedPair[] = [];
  let chars = 0;
  for (const pair of pairs) {
    const size = pair.key.length + (pair.value?.length ?? 0);
    const isFull = batch.length === batchLimits.pairs || chars + size > batchLimits.chars;
    if (batch.length > 0 && (isFull || batch[0]!.create_revision !== pair.create_revision)) {
      yield batch;
      batch = [];
      chars = 0;
    }
    batch.push(pair);
    chars += size;
  }
  if (batch.length > 0) yield batch;
}
