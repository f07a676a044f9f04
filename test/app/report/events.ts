import type { ClusterEvent } from '../../../src/model/event.ts';

export type Told = readonly [node: string | null, name: string, fields?: ClusterEvent['fields']];

/** Event number i is at i × 100 ms. */
export function tellEvents(...told: readonly Told[]): readonly ClusterEvent[] {
  return told.map(([node, name, fields = {}], i) => ({ seq: i + 1, tMs: i * 100, node, name, fields }));
}
