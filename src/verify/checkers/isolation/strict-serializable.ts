import type { Checker } from '../checker.ts';
import { checkIsolation, levels } from './isolation.ts';

export const strictSerializable: Checker = {
  name: 'strict-serializable',
  claim:
    'One order of the transactions explains every read, and a transaction that ended before another one began comes first in it.',
  source: 'Herlihy and Wing 1990; Kingsbury and Alvaro, Elle, 2020',
  takes: ['list', 'register'],
  transactions: true,
  transactionsOnly: ['register'],
  minimum: { count: 1, of: 'dependency between transactions' },
  check: (subject, outOfTime) => checkIsolation(subject, levels.strictSerializable, outOfTime),
};
