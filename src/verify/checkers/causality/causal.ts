/**
 * Causal consistency: no read shows a value that its session can know to be overwritten.
 *
 *     ann: write x=1   write x=2   write y=1
 *     bob: read y → 1   read x → 1              violated: bob has seen y=1, which depends on x=2
 */
import { checkCausality, findBadPattern } from './causality.ts';
import type { Checker } from '../checker.ts';

export const causal: Checker = {
  name: 'causal',
  claim:
    'A read never shows a value if its session can know that this value was overwritten: from its own operations, and from the operations on which the data that it has read depend (sets and lists: a read shows all elements that were added before in this sense, and causes before effects).',
  source: 'Bouajjani, Enea, Guerraoui and Hamza, On Verifying Causal Consistency, POPL 2017 (CC)',
  takes: ['register', 'cas-register', 'set', 'list'],
  transactions: false,
  minimum: { count: 1, of: 'read of a key that was written' },
  check: (subject, outOfTime) =>
    checkCausality(subject, (unique) => findBadPattern(unique, { converge: false }, outOfTime), outOfTime),
};
