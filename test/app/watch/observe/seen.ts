import { markAnomalies } from '../../../../src/app/watch/observe/anomalies.ts';
import type {
  Observation,
  SeenAnswer,
  SeenOperation,
} from '../../../../src/app/watch/observe/observation.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { kindOf } from '../../../support/kinds.ts';

/** Operations one after the other, as `alice write x 1 n1`. `-` is no value, and `info`, `fail`, `slow`, `lost` or a position may follow. */
export function operationsOf(...lines: readonly string[]): readonly SeenOperation[] {
  return lines.map((line, i) => {
    const [client = '', f = '', key = '', text = '', node = 'n1', end = 'ok'] = line.split(' ');
    const value = text === '-' ? null : text;
    const outcome = end === 'info' || end === 'fail' ? end : 'ok';
    const endMs = i * 10 + (end === 'slow' ? 15 : 5);
    const answer: SeenAnswer = {
      outcome,
      value,
      endMs,
      node,
      at: end,
      replicas: [],
      error: end === 'fail' ? 'not-leader' : null,
    };
    return { client, load: null, f, key, input: f === 'read' ? null : value, startMs: i * 10, answer };
  });
}

/** `values`: for each key, its value at n1, n2 and so on. */
export function observationOf(
  snapshot: Snapshot,
  operations: readonly SeenOperation[],
  values: Readonly<Record<string, readonly (string | null)[]>> = {},
): Observation {
  const keys = Object.entries(values).map(([key, all]) => ({
    key,
    shard: 0,
    reason: 'used' as const,
    copies: Object.fromEntries(
      all.map((one, i) => [`n${i + 1}`, { state: 'stored' as const, values: one === null ? [] : [one] }]),
    ),
  }));
  const seen = { kind: kindOf(snapshot), snapshot, operations, keys, conflicts: [] };
  return markAnomalies(seen, ({ answer }) => answer?.at === 'lost');
}
