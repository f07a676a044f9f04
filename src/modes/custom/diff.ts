import { diffWithLeader, type DiffNodes, type KeyDiff } from '../../cluster/client/diff-cluster.ts';
import { explainUnread } from '../../cluster/client/exchange-errors.ts';
import { toReplabError } from '../../cluster/control/errors/errors.ts';
import { compareText } from '../../lib/text.ts';
import type { NodeView } from '../../model/snapshot.ts';
import type { CustomReplicaReport } from '../../replication/custom/observer.ts';
import { findLeader } from './conditions.ts';

interface Printed extends Pick<CustomReplicaReport, 'epoch' | 'position'> {
  readonly view: NodeView;
  readonly values: ReadonlyMap<string, string>;
}

/** Compares the values that the programs have printed. */
export const diffPrinted: DiffNodes = (snapshot, { cluster }) =>
  diffWithLeader<Printed>(snapshot, {
    leader: findLeader(snapshot),
    async read(view) {
      const { epoch, position } = view as unknown as CustomReplicaReport;
      try {
        return {
          view,
          epoch,
          position,
          values: await cluster.kind.access.readKeys(cluster, snapshot, view, ''),
        };
      } catch (thrown) {
        const error = toReplabError(thrown);
        if (error.code === 'internal') throw thrown;
        return error.code === 'unsupported'
          ? String(error.facts.detail).replace(view.id, 'it')
          : explainUnread(error);
      }
    },
    byNewest: (a, b) => (b.position ?? 0) - (a.position ?? 0) || b.values.size - a.values.size,
    compare(reference, { view, values }) {
      // The values are newer than the positions of the snapshot, so only the observer can tell a divergence.
      const { contents, differenceAt } = snapshot.health.shards[0]!;
      const isDiverged = contents === 'diverged' && [view.id, reference.view.id].includes(differenceAt!);
      const state = isDiverged ? 'diverged' : 'behind';
      const keys = [...new Set([...reference.values.keys(), ...values.keys()])]
        .toSorted(compareText)
        .map((key): KeyDiff => {
          const [own, theirs] = [values.get(key) ?? null, reference.values.get(key) ?? null];
          return { key, state, reference: theirs, node: own, changedAt: null };
        })
        .filter(({ reference: theirs, node: own }) => theirs !== own);
      const found = { node: view.id, at: null, size: values.size, forked: false, keys };
      if (keys.length === 0) return { ...found, state: 'equal' };
      return isDiverged ? { ...found, state } : { ...found, state, mayHaveDiverged: true };
    },
    listPairs: ({ values }) => values,
    describe: ({ view, values }) => ({
      about: `the values that ${view.id} has printed`,
      at: null,
      keys: values.size,
    }),
  });
