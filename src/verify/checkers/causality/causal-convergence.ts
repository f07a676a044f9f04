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
    checkCausality(subject, (unique) => findBadPattern(unique, true, outOfTime), outOfTime),
};
