import { withCluster } from '../shared/with-cluster.ts';
import { diffShards } from '../../../cluster/client/diff-cluster.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { defineCommand } from '../../cli/command.ts';
import { diffsJson, diffsText, explainDivergence, worstState } from '../../text/diff-text.ts';
import { integerOr } from '../../cli/params.ts';
import { advise } from '../../../lib/advice.ts';
import { hasFaultBesidesTraps } from '../../../faults/trap.ts';

export const diffCommand = defineCommand({
  name: 'diff',
  summary: 'compare data across nodes to find divergence in keys and tables',
  notes: [
    'replab compares each node with the leader, including all writes from before the command. If there is no leader, it compares with the node that has the newest log. Faults do not affect this. SQL servers compute checksums, and send only the parts that differ. The exit code is 0 for equal, 1 for diverged, and 2 for behind or unknown.',
    '`behind`: the node has exactly the data that the leader had at this position, and gets the rest when it catches up. `diverged`: the node has data that the log of the leader does not explain.',
    "Tables are compared row by row, and value types matter: 1, 1.0 and '1' differ. Schemas are compared too: types, defaults, constraints and indexes. Under `--publish`, only the published part is compared. If a node lacks entries that change tables, or entries of a log without old values, it is `behind` although it may have diverged too (`mayHaveDiverged` in `--json`).",
    'On a real engine, `diverged` needs a forked log, or the same position with different data. Any other node that differs is `behind`, with `mayHaveDiverged`. If replab cannot read all data, or exceeds `--timeout`, the result is `unknown` and says why. An attached PostgreSQL is compared only in the database of its URL. `replab help databases` says what is compared on each engine.',
    "In leaderless mode, there is no log. replab compares each node with the union of all nodes' data. `behind`: the node lacks versions of its keys, which read repair or `replab repair` will deliver. A node is never reported as equal while another node holds hints for it.",
    'In multi-leader mode, replab compares each node with the one that has the most changes. `diverged`: both have the same changes, and still differ.',
  ],
  args: {},
  options: { limit: integerOr('maximum differing keys and rows to show per node', 0, 1_000_000, 20) },
  examples: [{ run: 'replab diff', does: 'show which keys differ, and why' }],
  run(context, { options: { limit } }) {
    const endMs = performance.now() + context.timeoutMs;
    return withCluster(context, async (cluster) => {
      const snapshot = await cluster.freshSnapshot();
      const patience = { withinMs: endMs - performance.now(), signal: context.signal };
      const diffs = await diffShards(cluster, snapshot, patience, limit);
      const halts = snapshot.nodes.flatMap(
        ({ id }) => cluster.kind.access.adviseOnHalt?.(id, snapshot) ?? [],
      );
      const state = worstState(diffs.flatMap(({ nodes }) => nodes));
      // A repair needs all nodes, and the links between them.
      const isWhole =
        !hasFaultBesidesTraps(snapshot.faults) && snapshot.nodes.every(({ role }) => role !== null);
      const needsRepair = state === 'behind' && isWhole && cluster.kind.rules.needsRepair !== undefined;
      return {
        kind: 'document',
        json: { schema: 'replab.diff/1', cluster: cluster.name, ...diffsJson(diffs, limit) },
        exit: exits[state],
        note: () => (state === 'diverged' ? explainDivergence(cluster.spec.options) : halts.join('\n')),
        text: (style) => diffsText(diffs, limit, style),
        next: needsRepair ? [advise('repair', cluster.name)] : [],
      };
    });
  },
});

const exits = {
  equal: exitCodes.ok,
  diverged: exitCodes.violated,
  behind: exitCodes.inconclusive,
  unknown: exitCodes.inconclusive,
} as const;
