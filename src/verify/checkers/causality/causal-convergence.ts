/**
 * Causal convergence: the history is causal, and all sessions agree on the order of concurrent writes.
 *
 *     ann: write x=1   read x → 2
 *     bob: write x=2   read x → 1    causal, but violated: 2 wins for ann, and 1 for bob
 */
import { checkCausality, findBadPattern } from './causality.ts';
import type { Checker } from '../checker.ts';

export const causalConvergence: Checker = {
  name: 'causal-convergence',
  claim:
    'The history is causal, and all sessions agree which of several concurrent writes wins (lists: which comes first).',
  source: 'Bouajjani, Enea, Guerraoui and Hamza, On Verifying Causal Consistency, POPL 2017 (CCv)',
  takes: ['register', 'cas-register', 'list'],
  transactions: false,
  minimum: { count: 1, of: 'read of a key that was written' },
  check: (subject, outOfTime) =>
    checkCausality(subject, (unique) => findBadPattern(unique, { converge: true }, outOfTime), outOfTime),
};
