import { maxNodes } from '../../../../model/spec.ts';
import {
  maxNodesFor,
  readLimits,
  type MachineLimits,
} from '../../../../cluster/supervisor/start/machine-limits.ts';
import type { Check, MachineFinding } from './check.ts';
import { hasProc } from '../../../../cluster/os/proc.ts';
import { doClosedPortsRefuse, noRefusal } from '../../../../cluster/os/loopback.ts';

export const limitsCheck: Check = {
  title: 'Limits',
  async look() {
    const limits: MachineFinding = hasProc()
      ? limitsFinding(readLimits())
      : { level: 'note', what: 'replab cannot read the limits on open files and processes on this system.' };
    if (await doClosedPortsRefuse()) return [limits];
    const what = `A drill cannot pass \`crash\` or \`restart\`, because ${noRefusal.reason}.`;
    return [limits, { level: 'note', what, fix: `To change that, ${noRefusal.fix}.` }];
  },
};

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
