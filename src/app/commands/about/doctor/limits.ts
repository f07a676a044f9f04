import { maxNodes } from '../../../../model/spec.ts';
import {
  maxNodesFor,
  readLimits,
  type MachineLimits,
} from '../../../../cluster/supervisor/start/machine-limits.ts';
import type { Check, MachineFinding } from './check.ts';

export const limitsCheck: Check = { title: 'Limits', look: () => [limitsFinding(readLimits())] };

/** A lab needs at least this many nodes. */
const fewest = 3;

export function limitsFinding(found: MachineLimits): MachineFinding {
  const nodes = maxNodesFor(found);
  const say = (limit: number | null): string => (limit === null ? 'unlimited or not known' : String(limit));
  const what = `Open files ${say(found.openFiles)}, processes ${say(found.processes)}: enough for`;
  if (nodes >= maxNodes) return { level: 'ok', what: `${what} ${maxNodes} nodes, which is the maximum.` };
  return {
    level: nodes < fewest ? 'trouble' : 'note',
    what: `${what} ${nodes} ${nodes === 1 ? 'node' : 'nodes'}.`,
    fix: 'Raise them for larger clusters: `ulimit -n`, `ulimit -u`.',
  };
}
