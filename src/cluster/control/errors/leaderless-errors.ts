/** Errors of leaderless clusters, where each key has its own replicas and can have several versions. */
import {
  because,
  clusterFlag,
  defineError,
  detail,
  endCause,
  seeStatus,
  wordOf,
} from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { DefinitionFacts, CauseFact } from './facts.ts';

const { refused } = exitCodes;

/** A node suspects another one until it hears from it again, so the advice must include a wait. */
function endSuspicion(facts: DefinitionFacts<'remedy'>, otherwise: string): string {
  const advice = endCause(facts, otherwise, `\`replab wait${clusterFlag(facts)} suspects\``);
  return facts.remedy ? `${advice} That waits until the nodes have noticed the change.` : advice;
}

export const versionErrors = {
  unavailable: defineError<CauseFact | 'suspects' | 'database'>({
    exit: refused,
    what: 'Too few replicas of the key can be reached.',
    why: (facts) =>
      `${detail(facts, 'The node that was asked reaches too few of them.')} ${because(facts, '')}`.trim(),
    fix: (facts) =>
      endSuspicion(facts, 'Ask a node that reaches more of them, or use fewer replicas (--w, --r).'),
  }),
  'not-repaired': defineError<CauseFact | 'awaited' | 'asker' | 'isDiverged'>({
    exit: exitCodes.unknown,
    what: 'The repair is not complete, so replicas may still differ.',
    why: (facts) =>
      `${detail(facts, 'Two nodes could not compare their keys.')} ${because(facts, '')}`.trim(),
    fix: (facts) =>
      facts.isDiverged
        ? `No repair ends this difference. \`replab diff${clusterFlag(facts)}\` shows where it is.`
        : endCause(facts, seeStatus(facts)),
  }),
  'bad-quorum': defineError<'key'>({
    exit: refused,
    what: 'The request asks for replicas that it cannot have.',
    why: (facts) => detail(facts, 'Its level is too high, or it names a node that does not keep the key.'),
    fix: (facts) =>
      `Use a lower level (--w, --r), or other --replicas. \`replab ring${clusterFlag(facts)} ${wordOf(facts.key)}\` lists the replicas of the key.`,
  }),
  'too-many-siblings': defineError<'as' | 'key'>({
    exit: refused,
    what: 'The key has too many versions that no write has joined.',
    why: 'Each write without knowledge of the others adds a version.',
    fix: (facts) => {
      const by = typeof facts.as === 'string' ? ` --as ${facts.as}` : '';
      return `Read the key first: \`replab get${clusterFlag(facts)}${by} ${wordOf(facts.key)}\`. The next write${by && ` of ${facts.as}`} then replaces all versions that the answer shows.`;
    },
  }),
  'versions-missing': defineError<CauseFact | 'key'>({
    exit: refused,
    what: (facts) => `No replica that answered has all versions of ${facts.key} that this session has seen.`,
    why: (facts) => `${detail(facts, 'They have older versions.')} ${because(facts, '')}`.trim(),
    fix: (facts) => endSuspicion(facts, 'Read without `--guarantee` to see what they have.'),
  }),
};
