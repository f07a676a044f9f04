/**
 * A transaction sees its own writes at every level, as in Adya's histories. At this level, its reads of other
 * transactions' writes may differ: `read x → 1, read x → 2` in one transaction is allowed.
 */
import type { Checker } from '../checker.ts';
import { checkIsolation, levels } from './isolation.ts';

export const readCommitted: Checker = {
  name: 'read-committed',
  claim:
    'Transactions read only committed data and their own writes, in one order of commits (no G0, G1a, G1b, G1c).',
  source: 'Adya, Weak Consistency, 1999 (PL-2)',
  takes: ['list', 'register'],
  transactions: true,
  transactionsOnly: ['register'],
  minimum: { count: 1, of: 'dependency between transactions' },
  check: (subject, outOfTime) => checkIsolation(subject, levels.readCommitted, outOfTime),
};
