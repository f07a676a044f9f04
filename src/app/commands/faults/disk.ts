import { withCluster } from '../shared/with-cluster.ts';
import { snapshotToSelect, selectNode } from '../../../cluster/client/selectors.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { copyNamePattern } from '../../../cluster/control/message.ts';
import { clusterDir, savedDisksOf } from '../../../cluster/state/state-dir.ts';
import { formatDuration } from '../../../lib/duration.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { defineCommand, type Context, type DocumentResult } from '../../cli/command.ts';
import { injectOnNode } from './node-fault.ts';
import { forOption } from './fault-command.ts';
import { fixed, type Completes, wordFrom } from '../../cli/completes.ts';
import { withCompletion, optional, required, nodeArg } from '../../cli/params.ts';
import { advise } from '../../../lib/advice.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { formatEventNumber } from '../../text/event-number.ts';

const does: Readonly<Record<string, string>> = {
  slow: 'in force; the whole process waits at each commit, so its heartbeats are late too',
  full: 'in force; every write to this disk fails',
  'lose-unsynced': 'in force; from now on, a kill loses all data that was not fsynced',
};

/** The copies for `restore`: those of the named node, or those of all nodes if the user gave a selector. */
const copyWords: Completes = wordFrom((known, before) => {
  const record = known.cluster();
  if (record === null || !before.includes('restore')) return [];
  const { name, nodes } = record.spec;
  const named = nodes.filter((node) => before.includes(node));
  return (named.length > 0 ? named : nodes).flatMap((node) =>
    copiesOf(clusterDir(known.root, name), node).map((word) => ({ word, means: `a copy of ${node}` })),
  );
});

function copiesOf(dir: string, node: NodeId): readonly string[] {
  // The directory cannot be read. Completion then offers nothing.
  return tryOr(() => savedDisksOf(dir, node), []);
}

export const diskCommand = defineCommand({
  name: 'disk',
  summary: "make a node's disk slow, full or lossy, or save or restore it",
  notes: [
    '`slow DURATION`: each commit takes this much longer, and blocks the process meanwhile.',
    '`full`: every write to the disk fails with the SQLite error "database or disk is full". The leader rejects writes, followers receive no entries, and a node that is down cannot start. Reads still work. In leaderless mode, the node forwards writes to another replica of the key. The node recovers after `heal`.',
    '`lose-unsynced`: from now on, `kill` loses all data that the node has not fsynced, as a power failure does. Data written before the fault is safe. With `--durability normal`, later commits are at risk until the next checkpoint (every 16 MiB, and at `stop`). With `--durability full`, nothing can be lost. `kill --process` loses nothing, because the operating system is still alive. A node that has lost data restarts with a new disk ID.',
    '`save NAME`: copies the disk. A running node is frozen during the copy, and the output says for how long. `restore NAME`: replaces the disk with a saved copy, with a new disk ID, so that the leader does not rely on entries that only the old disk had. A running node is restarted, and a leader loses its role.',
    'slow, full and lose-unsynced are faults: they stay active until `heal`, and `faults` counts what they affect.',
  ],
  args: {
    node: nodeArg,
    what: withCompletion(
      fixed(...Object.keys(does), 'save', 'restore'),
      required('WHAT', 'slow, full, lose-unsynced, save or restore'),
    ),
    value: withCompletion(copyWords, optional('VALUE', 'a duration for slow, a name for save and restore')),
  },
  options: forOption,
  effectCheck: () => ['events'],
  examples: [
    { run: 'replab disk n1 slow 20ms', does: 'each commit on n1 takes 20 ms longer' },
    { run: 'replab disk @follower.0 full', does: "fill the first follower's disk" },
    { run: 'replab disk n3 lose-unsynced', does: 'from now on, `kill n3` works like a power failure' },
    { run: 'replab disk n3 save before', does: 'save a copy of the disk of n3' },
    { run: 'replab disk n3 restore before', does: 'restore that copy' },
  ],
  run: (context, { args, options }) => {
    const { node, what, value } = args;
    if (what === 'save' || what === 'restore') return copy(context, what, node, value);
    return injectOnNode(context, {
      kind: 'disk',
      node,
      forMs: options.for,
      words: [what, ...(value === null ? [] : [value])],
      does: () => does[what] ?? 'in force',
    });
  },
});

function copy(
  context: Context,
  action: 'save' | 'restore',
  word: string,
  name: string | null,
): Promise<DocumentResult> {
  if (name === null || !copyNamePattern.test(name)) {
    const message = `The copy needs a name of letters, digits and dashes, such as \`replab disk ${word} ${action} before\`.`;
    throw usageError('disk', message);
  }
  return withCluster(context, async (cluster) => {
    const node = selectNode(word, await snapshotToSelect([word], cluster), context);
    const answer = await cluster.request('disk', { action, node, name });
    const frozen = answer.frozenMs > 0 ? `; it was frozen for ${formatDuration(answer.frozenMs)}` : '';
    const done =
      action === 'save'
        ? `saved as ${name}, ${answer.bytes} bytes${frozen}`
        : `now uses the copy ${name}, with the new disk id ${answer.disk}`;
    const { name: c } = cluster;
    return {
      kind: 'document',
      json: { schema: 'replab.disk/1', cluster: c, action, ...answer },
      text: (style) => `${node} ${done}\n${formatEventNumber(answer.event, style)}`,
      next: action === 'save' ? [advise('disk', c, [node, 'restore', name])] : [advise('status', c)],
    };
  });
}
