import { checkers } from '../../../../src/verify/checkers/checkers.ts';
import { subjectOf, type Subject } from '../../../../src/verify/checkers/subject.ts';
import { inRealTime, inSession, someOrderExplains } from '../brute.ts';
import { isCausal } from './causal.ts';
import { someCommitsExplain } from './commits.ts';
import type { Claim, Suite } from './comparison.ts';
import { hasConverged, keepsUpdates, keepsWrites } from './ends.ts';
import { randomSessions, type SessionShape } from './random-sessions.ts';
import { randomTransactions } from './random-transactions.ts';
import { Sessions } from './sessions.ts';
import { countSources, someSources } from './sources.ts';

function claim(name: string, isValid: (subject: Subject) => boolean): Claim {
  return { checker: checkers.find((one) => one.name === name)!, isValid };
}

/** A history with more ways to match reads with writes takes the reference too long, and another one is drawn. */
const sourcesMax = 64;

/** `isTimed`: the argument of `someSources`, if the claims use it. */
function sessionSuite(shape: SessionShape, claims: readonly Claim[], isTimed?: boolean): Suite {
  const { kind } = shape;
  return {
    kind,
    claims: claims.filter(({ checker }) => checker.takes.includes(kind)),
    history(rng) {
      for (;;) {
        const history = randomSessions(rng, shape);
        if (isTimed === undefined || countSources(subjectOf(history, { kind }), isTimed) <= sourcesMax)
          return history;
      }
    },
  };
}

const kinds = ['register', 'cas-register', 'list', 'set'] as const;
const hasTransactions = (kind: string): boolean => kind === 'register' || kind === 'list';

const guarantees = (
  [
    ['read-your-writes', 'readsOwnWrites'],
    ['monotonic-reads', 'readsMonotonically'],
    ['monotonic-writes', 'writesMonotonically'],
    ['writes-follow-reads', 'writesFollowReads'],
    ['consistent-prefix', 'showsPrefixes'],
    ['staleness', 'readsFresh'],
  ] as const
).map(([name, holds]) =>
  claim(name, (subject) => someSources(subject, true, (unique) => new Sessions(unique)[holds])),
);

const causes = (['causal', 'causal-convergence', 'causal-memory'] as const).map((name) =>
  claim(name, (subject) => someSources(subject, false, (unique) => isCausal(unique, name))),
);

const levels = (['read-committed', 'snapshot-isolation', 'serializable', 'strict-serializable'] as const).map(
  (name) => claim(name, (subject) => someCommitsExplain(subject, name)),
);

const orders = [
  claim('linearizable', (subject) => someOrderExplains(subject, inRealTime)),
  claim('sequential', (subject) => someOrderExplains(subject, inSession)),
];

const ends = [claim('lost-writes', keepsWrites), claim('convergence', hasConverged)];

const updates = claim('lost-updates', (subject) =>
  subject.kind === 'list' ? keepsUpdates(subject) : someSources(subject, true, keepsUpdates),
);

export const suites: readonly Suite[] = [
  ...kinds.map((kind) =>
    sessionSuite({ kind, transactions: hasTransactions(kind) ? 0.2 : 0, length: [6, 14] }, guarantees, true),
  ),
  ...(['register', 'list', 'set'] as const).map((kind) =>
    sessionSuite({ kind, transactions: 0, length: [5, 9] }, causes, false),
  ),
  ...(['list', 'register'] as const).map((kind): Suite => ({
    kind,
    history: (rng) => randomTransactions(rng, kind),
    claims: levels,
  })),
  ...kinds.map((kind) => sessionSuite({ kind, transactions: 0, length: [4, 8] }, orders)),
  ...kinds.map((kind) =>
    sessionSuite(
      { kind, transactions: hasTransactions(kind) ? 0.2 : 0, length: [3, 7], finalReads: true },
      ends,
    ),
  ),
  ...(['register', 'cas-register', 'list'] as const).map((kind) =>
    sessionSuite(
      {
        kind,
        transactions: hasTransactions(kind) ? 0.8 : 0,
        length: hasTransactions(kind) ? [3, 7] : [6, 14],
      },
      [updates],
      true,
    ),
  ),
];
