import { assert } from '../lib/assert.ts';
import type { RowChange } from './entry.ts';
import { epochAt, type Position } from './position.ts';
import { answerRead } from './read-answer.ts';
import { changesOf, inverse, describeMisfit } from './rows.ts';
import type { Log, State } from './store.ts';
import type { Medium } from './store-medium.ts';
import { planWrite } from './write-plan.ts';

/** The state of a store, on any medium. */
export function storeStateOf(medium: Medium, log: Log): State {
  const { head, turn, kv, dedupe } = medium;
  const view = { ...kv, size: () => head().keys };

  const positionOf = (index: number): Position => ({ epoch: epochAt(head().epochs, index), index });
  const applied = (): Position => positionOf(head().applied);

  const assign: State['assign'] = (assignments) => {
    medium.write();
    for (const { key, value } of assignments) kv.assign(key, value);
    const changes = kv.takeChanges();
    turn.unlogged += changes.length;
    return changes;
  };
  return {
    execute(op) {
      const plan = planWrite(op, kv.get);
      if (!plan.ok) return plan;
      const { assignments, result } = plan;
      if (assignments.length === 0) return { ok: true, result, body: null };
      return { ok: true, result, body: { kind: 'rows', changes: assign(assignments) } };
    },
    assign,
    read: (op) => answerRead(op, view),
    repeated(client, seq) {
      const found = dedupe.find(client.toWellFormed(), seq);
      return found === null ? null : { at: positionOf(found.index), result: found.result };
    },
    apply(entry) {
      const next = entry.at.index === head().applied + 1 && log.chainAt(entry.at) === entry.chain;
      assert(next, 'an entry is applied right after the one before it in the log', { at: entry.at });
      const stopped = makeChanges(medium, changesOf(entry.body));
      if (stopped !== null) return { ok: false, stopped };
      head().applied = entry.at.index;
      dedupe.add(entry);
      return { ok: true };
    },
    undo(entry) {
      const newest = entry.at.index === head().applied && log.chainAt(entry.at) === entry.chain;
      assert(newest, 'only the entry that was applied last is undone', { at: entry.at });
      if (makeChanges(medium, inverse(changesOf(entry.body))) !== null) return false;
      head().applied = entry.at.index - 1;
      dedupe.remove(entry);
      return true;
    },
    applied,
    digest: () => ({ kind: 'rows', at: applied(), value: head().digest }),
    size: () => head().keys,
  };
}

/** Makes all changes, or makes none and returns why. A single change needs no savepoint: it is made or does nothing. */
function makeChanges({ write, atomically, kv }: Medium, changes: readonly RowChange[]): string | null {
  write();
  let misfit: RowChange | undefined;
  const makeAll = (): boolean => {
    misfit = changes.find((change) => !kv.tryChange(change));
    return misfit === undefined;
  };
  if (changes.length > 1) atomically(makeAll);
  else makeAll();
  return misfit === undefined ? null : describeMisfit(misfit);
}
