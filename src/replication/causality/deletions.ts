/**
 * Finds the deletions that have lost to a concurrent update on servers that keep a tree of revisions, as CouchDB does. A
 * live leaf always beats a deleted one (a *tombstone*, †), and the server reports no conflict. But a client also leaves a
 * tombstone beside a live leaf when it resolves a conflict:
 *
 *     1-a ─ 2-b           1-a ─ 2-b
 *         └ 2-†               └ 2-c ─ 3-†
 *
 * On the left, a deletion and an update have both replaced 1-a, so the deletion is lost. On the right, the client has
 * either deleted the sibling 2-c on purpose, or deleted the key without knowing 2-b. Only the earlier leaves can tell.
 */
import { count } from '../../lib/text.ts';
import { describeConflictLosses } from '../status/conflict-losses.ts';
import type { HealthNote } from '../status/observer.ts';
import type { Revision } from './revisions.ts';

/**
 * What one server knows of a tombstone, the weakest evidence first. `resolving`: it has replaced one of several siblings.
 * `undone`: the server has seen the deleted key or revision come back, which can also be a resolution that arrived in parts.
 */
const verdicts = ['unexplained', 'resolving', 'undone', 'lost'] as const;

type Verdict = (typeof verdicts)[number];

/** By the key and the id of a tombstone. Only keys with several leaves have entries. */
export type DeletionVerdicts = ReadonlyMap<string, Verdict>;

/** `DeletionVerdicts` as data for JSON. */
export type DumpedDeletions = readonly (readonly [tombstone: string, verdict: Verdict])[];

/** The leaves that a key had before a change: their ids with the live ones last, and the number of live ones. */
interface EarlierLeaves {
  readonly revs: readonly string[];
  readonly values: number;
}

/** The strongest verdict on each tombstone. A server has one instance for its own changes, and an observer one for all. */
export class Deletions {
  readonly verdicts = new Map<string, Verdict>();

  noteChange(key: string, leaves: readonly Revision[], before: EarlierLeaves | undefined): void {
    if (leaves.length < 2) return;
    for (const tombstone of leaves.filter(({ value }) => value === null)) {
      const verdict = judgeTombstone(tombstone, leaves, before ?? { revs: [], values: 0 });
      if (verdict !== null) this.#add(`${key} ${tombstone.id}`, verdict);
    }
  }

  merge(others: DeletionVerdicts = new Map()): void {
    for (const [tombstone, verdict] of others) this.#add(tombstone, verdict);
  }

  count(...wanted: readonly Verdict[]): number {
    return this.verdicts.values().reduce((sum, verdict) => sum + Number(wanted.includes(verdict)), 0);
  }

  listNotes(): readonly HealthNote[] {
    const notes = describeConflictLosses(this.count('lost'), 'an update beats a deletion');
    const unclear = this.count('unexplained', 'undone');
    if (unclear === 0) return notes;
    const brief = `${count(unclear, 'deletion')} may be lost`;
    const text = `${brief}: replab cannot tell if a client resolved a conflict, or if a concurrent update won`;
    return [...notes, { text, topic: 'writes-at-risk', brief }];
  }

  #add(tombstone: string, verdict: Verdict): void {
    const known = this.verdicts.get(tombstone) ?? verdict;
    if (verdicts.indexOf(verdict) >= verdicts.indexOf(known)) this.verdicts.set(tombstone, verdict);
  }
}

/** Null if the key is deleted, so that the tombstone has lost nothing so far. */
function judgeTombstone(
  tombstone: Revision,
  leaves: readonly Revision[],
  before: EarlierLeaves,
): Verdict | null {
  const live = leaves.filter(({ value }) => value !== null);
  const deleted = tombstone.replaces[0] ?? tombstone.id;
  const updatesDeleted = ({ replaces }: Revision): boolean => replaces.includes(deleted);
  // If there is another branch, the deleted revision may have been a sibling.
  if (live.some(updatesDeleted)) return leaves.every(updatesDeleted) ? 'lost' : 'undone';

  const siblings = before.values > 1 ? before.revs.slice(-before.values) : [];
  if (siblings.some((id) => tombstone.replaces.includes(id))) return 'resolving';
  if (live.length === 0) return null;
  if (before.values > 0 || !before.revs.includes(tombstone.id)) return 'unexplained';

  // The key was deleted here. A client that creates it again continues the branch of one of its tombstones.
  const isCreatedAgain = live.every(({ replaces }) => before.revs.some((id) => replaces.includes(id)));
  return isCreatedAgain ? 'resolving' : 'undone';
}
