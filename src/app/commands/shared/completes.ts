import { clientAt } from '../../../model/link-endpoint.ts';
import { regionNames } from '../../../model/regions.ts';
import { policyWords, policyWordsIn } from '../../../cluster/client/session/read-policy.ts';
import { clusterDir, identitiesIn } from '../../../cluster/state/state-dir.ts';
import type { ClusterRecord } from '../../../cluster/state/cluster-record.ts';
import { summarizeClusters } from '../../../cluster/state/attach.ts';
import { labRoots } from '../../../cluster/state/lab-cluster.ts';
import { shardsOf } from '../../../replication/shard.ts';
import { isScriptName, labNames, labsHere, ownLabs, labAndScriptNames } from './lab-names.ts';
import { selectorForms, selectorFormsIn, leaderSelector } from '../../../cluster/client/selectors.ts';
import { findMode } from '../../../replication/modes.ts';

/** A word that completion offers, and its meaning. */
export interface Candidate {
  readonly word: string;
  readonly means?: string;
}

/** The data that completion may use. They come from files, never from a supervisor. */
export interface Known {
  readonly root: string;
  /** The record of the cluster that the line is about; null if that is not clear, or if the cluster does not exist. */
  cluster(): ClusterRecord | null;
}

/**
 * The possible values of an argument or an option. `words`: only the part after the last of `separators` is completed.
 * `files`: paths, which the shell itself completes. `command-line`: a command line of replab begins here.
 */
export type Completes =
  | {
      readonly kind: 'words';
      readonly separators: string;
      /** `before`: the words of the command that stand before this one. */
      words(known: Known, before: readonly string[]): readonly Candidate[];
      /** All words, if they depend on nothing. */
      readonly fixed?: readonly string[];
      /** For words of the form NAME=VALUE: all names, with the form of their values. */
      readonly settings?: readonly { readonly name: string; readonly placeholder: string }[];
      /** These words are offered only if the word has no separator yet. */
      readonly alone?: readonly Candidate[];
    }
  | { readonly kind: 'files' }
  | { readonly kind: 'command-line' };

export const files: Completes = { kind: 'files' };
export const completesCommandLine: Completes = { kind: 'command-line' };

/** One or more of these words, with commas between them. */
export function listOf(...words: readonly string[]): Completes {
  return { kind: 'words', separators: ',', words: () => words.map((word) => ({ word })) };
}

/** One word, out of candidates that are found only when the user asks for them. */
export function wordFrom(words: Extract<Completes, { kind: 'words' }>['words']): Completes {
  return { kind: 'words', separators: '', words };
}

export function fixed(...words: readonly string[]): Extract<Completes, { kind: 'words' }> {
  return { kind: 'words', separators: '', words: () => words.map((word) => ({ word })), fixed: words };
}

/** As `fixed`, and completion also offers the words that `more` finds. */
export function fixedAnd(words: readonly string[], more: () => readonly Candidate[]): Completes {
  return {
    kind: 'words',
    separators: '',
    words: () => [...words.map((word) => ({ word })), ...more()],
    fixed: words,
  };
}

/** The plain words in a placeholder: `normal` and `full` in `normal|full`, `none` and `all` in `none|K|all`. */
export function wordsOfPlaceholder(placeholder: string | null): readonly string[] {
  return (placeholder ?? '').split('|').filter((word) => /^[a-z][a-z-]*$/.test(word));
}

export function ofPlaceholder(placeholder: string | null): Completes | undefined {
  const words = wordsOfPlaceholder(placeholder);
  return words.length === 0 ? undefined : fixed(...words);
}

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

export const labWords: Completes = wordFrom(() =>
  [...labNames(ownLabs()), ...labsHere(), ...labAndScriptNames('.').filter(isScriptName)].map((word) => ({
    word,
    means: 'a lab',
  })),
);
