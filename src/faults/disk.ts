import { unreachable } from '../lib/assert.ts';
import { exactDuration, parseDuration } from '../lib/duration.ts';
import type { NodeFaultKind, ParamsOf } from './fault.ts';
import { nodeFault } from './endpoints.ts';

/** A process that sleeps longer than this in one commit is practically paused. `replab pause` does that. */
const maxSlowMs = 10_000;

/**
 * Makes a node's disk slow or full, or lets a kill lose the data that were not fsynced. Different problems can be
 * combined.
 */
export const disk: NodeFaultKind<'disk'> = {
  kind: 'disk',
  on: 'node',
  summary: "Make a node's disk slow or full, or let it lose data that were not fsynced.",
  usage: 'disk n1 slow 20ms',
  counts: ({ trouble }) => countNames[trouble],
  replaces: (added, other) => added.node === other.node && added.trouble === other.trouble,

  parse([node, trouble, ...rest], nodes) {
    if (node === undefined || trouble === undefined)
      return 'it needs a node and a problem, such as n1 slow 20ms';
    const fault = nodeFault(node, nodes);
    if (fault !== null) return fault;
    switch (trouble) {
      case 'slow': {
        const slowMs = rest.length === 1 ? parseDuration(rest[0]!) : null;
        if (slowMs === null || slowMs === 0 || slowMs > maxSlowMs) {
          return `it needs the extra time for a commit, at most ${exactDuration(maxSlowMs)}, such as slow 20ms`;
        }
        return { kind: 'disk', node, trouble, slowMs };
      }
      case 'full':
      case 'lose-unsynced':
        return rest.length === 0 ? { kind: 'disk', node, trouble } : `${trouble} takes no value`;
      default:
        return `the problem must be slow, full or lose-unsynced, not "${trouble}"`;
    }
  },

  format: (params) =>
    `disk ${params.node} ${params.trouble}${params.trouble === 'slow' ? ` ${exactDuration(params.slowMs)}` : ''}`,

  conditions(params) {
    switch (params.trouble) {
      case 'slow':
        return { diskSlowMs: params.slowMs };
      case 'full':
        return { diskFull: true };
      case 'lose-unsynced':
        return { diskLosesUnsynced: true };
      default:
        return unreachable(params);
    }
  },
};

const countNames: { readonly [T in ParamsOf<'disk'>['trouble']]: readonly string[] } = {
  slow: ['commits', 'waitMs'],
  full: ['refused'],
  'lose-unsynced': ['kills', 'lostCommits', 'lostBytes'],
};
