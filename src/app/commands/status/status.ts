import { withCluster } from '../shared/with-cluster.ts';
import { defineCommand } from '../../cli/command.ts';
import { listRemedies, needsSetting } from '../../../cluster/client/trouble.ts';
import { explainDivergence } from '../../text/diff-text.ts';
import { statusText } from '../../text/status-text.ts';
import { advise } from '../../../lib/advice.ts';

export const statusCommand = defineCommand({
  name: 'status',
  summary: 'show node roles, replication lag and active faults',
  notes: [
    '`replab help terms` explains the terms and symbols in the table.',
    'replab queries all nodes when the command runs; faults do not affect this. `?` (null in JSON) means that a value is not known.',
    'PORT is where clients reach the node on 127.0.0.1. `replab url NODE` prints its URL, with the password. Network faults apply there.',
    '`--json` prints the full state, which `replab expect` can make assertions about.',
  ],
  args: {},
  options: {},
  examples: [
    { run: 'replab status', does: 'show the state as a table' },
    { run: 'replab status --json', does: 'print all details as JSON' },
  ],
  run: (context) =>
    withCluster(context, async (cluster) => {
      const snapshot = await cluster.freshSnapshot();
      const { losses } = cluster.kind.rules;
      const { notes } = snapshot.health;
      const listing = notes.length === 0 || losses === null ? [] : [losses.list(cluster.name)];
      const remedies = listRemedies(
        snapshot,
        (one) => one.level === 'bad' || one.node !== null || needsSetting(one),
      );
      const cause = snapshot.divergence.state === 'diverged' ? explainDivergence(cluster.spec.options) : '';
      return {
        kind: 'document',
        json: snapshot,
        text: (style, columns) => statusText(cluster.kind, snapshot, style, columns),
        note: () => cause,
        next: [...remedies, ...listing, ...(cause === '' ? [] : [advise('diff', cluster.name)])],
      };
    }),
});
