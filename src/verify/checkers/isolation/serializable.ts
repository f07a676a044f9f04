import type { Checker } from '../checker.ts';
import { checkIsolation, levels } from './isolation.ts';

export const serializable: Checker = {
  name: 'serializable',
  claim: 'One order of the transactions, one after the other, explains every read.',
  source: 'Adya, Weak Consistency, 1999 (PL-3); Kingsbury and Alvaro, Elle, 2020',
  takes: ['list', 'register'],
  transactions: true,
  transactionsOnly: ['register'],
  minimum: { count: 1, of: 'dependency between transactions' },
  check: (subject, outOfTime) => checkIsolation(subject, levels.serializable, outOfTime),
};
