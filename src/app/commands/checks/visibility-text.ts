import { formatDuration } from '../../../lib/duration.ts';
import type { ReplicaVisibility } from '../../../verify/history/replica-facts.ts';
import type { Style } from '../../../lib/style.ts';
import { table } from '../../text/table.ts';

/** Lines for `load` and `check`; none in a mode that does not measure this. */
export function listVisibility(replicas: readonly ReplicaVisibility[], style: Style): readonly string[] {
  if (replicas.length === 0) return [];
  const rows = replicas.map(({ node, sampled, unseen, p50, p99, max }) => [
    node,
    ...[p50, p99, max].map((ms) => (typeof ms === 'number' ? formatDuration(Math.ceil(ms)) : '-')),
    `${unseen} of ${sampled}`,
  ]);
  return [
    'time until a replica was seen to have an acknowledged write (a sample):',
    ...table(['NODE', 'P50', 'P99', 'MAX', 'MISSING AT THE END'], rows, style)
      .split('\n')
      .map((line) => `  ${line}`),
  ];
}
