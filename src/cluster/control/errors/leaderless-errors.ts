/**
 * Errors of leaderless clusters, where each key has its own replicas and can have several versions.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`. `detail(f, text)` is the thrown reason, or else `text`.
 * Likewise, `because` gives a diagnosed cause, such as "n1 is paused", and `endCause` the command that ends that cause.
 */
import { because, c, defineError, detail, endCause, seeStatus, wordOf } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { DefinitionFacts, CauseFact } from './facts.ts';

const { refused } = exitCodes;

/** A node suspects another one until it hears from it again, so the advice must include a wait. */
function endSuspicion(f: DefinitionFacts<'remedy'>, otherwise: string): string {
  const advice = endCause(f, otherwise, `\`replab wait${c(f)} suspects\``);
  return f.remedy ? `${advice} That waits until the nodes have noticed the change.` : advice;
}

export const versionErrors = {
  unavailable: defineError<CauseFact | 'suspects' | 'database'>(
    refused,
    'Too few replicas of the key can be reached.',
    (f) => `${detail(f, 'The node that was asked reaches too few of them.')} ${because(f, '')}`.trim(),
    (f) => endSuspicion(f, 'Ask a node that reaches more of them, or use fewer replicas (--w, --r).'),
  ),
  'not-repaired': defineError<CauseFact | 'awaited' | 'asker' | 'isDiverged'>(
    exitCodes.unknown,
    'The repair is not complete, so replicas may still differ.',
    (f) => `${detail(f, 'Two nodes could not compare their keys.')} ${because(f, '')}`.trim(),
    (f) =>
      f.isDiverged
        ? `No repair ends this difference. \`replab diff${c(f)}\` shows where it is.`
        : endCause(f, seeStatus(f)),
  ),
  'bad-quorum': defineError<'key'>(
    refused,
    'The request asks for replicas that it cannot have.',
    (f) => detail(f, 'Its level is too high, or it names a node that does not keep the key.'),
    (f) =>
      `Use a lower level (--w, --r), or other --replicas. \`replab ring${c(f)} ${wordOf(f.key)}\` lists the replicas of the key.`,
  ),
  'too-many-siblings': defineError<'as' | 'key'>(
    refused,
    'The key has too many versions that no write has joined.',
    'Each write without knowledge of the others adds a version.',
    (f) => {
      const by = typeof f.as === 'string' ? ` --as ${f.as}` : '';
      return `Read the key first: \`replab get${c(f)}${by} ${wordOf(f.key)}\`. The next write${by && ` of ${f.as}`} then replaces all versions that the answer shows.`;
    },
  ),
  'versions-missing': defineError<CauseFact | 'key'>(
    refused,
    (f) => `No replica that answered has all versions of ${f.key} that this session has seen.`,
    (f) => `${detail(f, 'They have older versions.')} ${because(f, '')}`.trim(),
    (f) => endSuspicion(f, 'Read without `--guarantee` to see what they have.'),
  ),
};
