/**
 * A snapshot may be old: the claim asks for some order of commits, and not for that of real time. So this is Elle's
 * `snapshot-isolation`, and not its `strong-snapshot-isolation`.
 */
import type { Checker } from '../checker.ts';
import { checkIsolation, levels } from './isolation.ts';

export const snapshotIsolation: Checker = {
  name: 'snapshot-isolation',
  claim:
    'All reads of a transaction show the data of one moment, together with its own writes, and no other transaction that commits between this moment and its own commit writes the same key.',
  source:
    'Berenson et al. 1995; Cerone and Gotsman, Analysing Snapshot Isolation, 2018 (a snapshot may be older than its transaction)',
  takes: ['list', 'register'],
  transactions: true,
  transactionsOnly: ['register'],
  minimum: { count: 1, of: 'dependency between transactions' },
  check: (subject, outOfTime) => checkIsolation(subject, levels.snapshotIsolation, outOfTime),
};
