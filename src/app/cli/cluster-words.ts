import { clientAt } from '../../model/link-endpoint.ts';
import { regionNames } from '../../model/regions.ts';
import { policyWords, policyWordsIn } from '../../cluster/client/session/read-policy.ts';
import { clusterDir, identitiesIn } from '../../cluster/state/state-dir.ts';
import { summarizeClusters } from '../../cluster/state/attach.ts';
import { labRoots } from '../../cluster/state/lab-cluster.ts';
import { shardsOf } from '../../replication/shard.ts';
import { selectorForms, selectorFormsIn, leaderSelector } from '../../cluster/client/selectors.ts';
import { findMode } from '../../replication/modes.ts';
import { wordFrom, type Candidate, type Completes, type Known } from './completes.ts';

/** Nodes and selectors, one or several: `n1,@lagging`. */
export const nodeWords: Completes = { kind: 'words', separators: ',', words: nodesAndSelectors };

/** The same as `nodeWords`, in the grammar of faults: `n1,n2/client`, `n1:@leader`. */
export const endpointWords: Completes = {
  kind: 'words',
  separators: ',/:',
  words: (known) => [
    ...nodesAndSelectors(known),
    { word: 'client', means: 'clients' },
    ...regionsKnown(known).map((name) => ({ word: clientAt(name), means: `clients in ${name}` })),
  ],
};

/** The same as `placeWords`, and the presets. */
export const groupWords: Completes = {
  ...endpointWords,
  alone: [
    { word: 'ring', means: 'each node reaches only its two neighbours' },
    { word: 'bridge:', means: 'two halves, and one node that reaches both' },
  ],
};

export const completesRead: Completes = wordFrom((known) => {
  const mode = findMode(known.cluster()?.spec.mode ?? '');
  const policies = mode === null ? policyWords : policyWordsIn(mode);
  return [...policies.map((word) => ({ word })), ...nodesAndSelectors(known)];
});

export const regionWords: Completes = wordFrom((known) =>
  regionsKnown(known).map((word) => ({ word, means: 'a region' })),
);

export const shardWords: Completes = wordFrom((known) =>
  shardsKnown(known).map((shard) => ({ word: String(shard), means: 'a shard' })),
);

export const identityWords: Completes = wordFrom(identities);

function identities(known: Known): readonly Candidate[] {
  const name = known.cluster()?.spec.name;
  if (name === undefined) return [];
  return identitiesIn(clusterDir(known.root, name)).map((word) => ({ word, means: 'a session' }));
}

export const logWords: Completes = wordFrom((known) => [...nodeNames(known), { word: 'supervisor' }]);

export const faultWords: Completes = wordFrom((known) =>
  (known.cluster()?.faults ?? []).map(({ id, params }) => ({ word: id, means: params.kind })),
);

export const clusterWords: Completes = wordFrom(({ root }) =>
  [root, ...labRoots(root)]
    .flatMap(summarizeClusters)
    .map(({ name, state }) => ({ word: name, means: state })),
);

function nodesAndSelectors(known: Known): readonly Candidate[] {
  const mode = known.cluster()?.spec.mode;
  const forms = mode === undefined ? selectorForms : selectorFormsIn(mode);
  return [
    ...nodeNames(known),
    { word: 'all', means: 'every node' },
    // Forms such as `@region:eu` are examples; the cluster says below which ones it has.
    ...forms.filter(([word]) => /^@[^:]+$/.test(word)).map(([word, means]) => ({ word, means })),
    ...shardsKnown(known)
      .slice(1)
      .map((shard) => leaderSelector(shard)),
    ...regionsKnown(known).map((name) => ({ word: `@region:${name}`, means: `the nodes in ${name}` })),
  ];
}

function shardsKnown(known: Known): readonly number[] {
  return shardsOf(known.cluster()?.spec.shards ?? 1);
}

function regionsKnown(known: Known): readonly string[] {
  return regionNames(known.cluster()?.spec.regions);
}

function nodeNames(known: Known): readonly Candidate[] {
  return (known.cluster()?.spec.nodes ?? []).map((word) => ({ word, means: 'a node' }));
}
