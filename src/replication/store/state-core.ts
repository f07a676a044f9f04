/**
 * The *state* of a store: its keys and tables, as the entries of the log have left them. The logic is the same for every
 * *medium* (SQLite, or the simulator's memory).
 *
 * A leader *executes* a write: `put x 1` changes the state, and yields the body of its entry. A follower *applies* that
 * entry, or *undoes* it in a rewind. An entry whose old values are not in the state does not fit, and changes nothing.
 */
import { assert, unreachable } from '../../lib/assert.ts';
import type { Entry, EntryBody, RowChange } from '../log/entry.ts';
import { logKinds } from '../log/log-kinds.ts';
import { epochAt, type Position } from '../log/position.ts';
import { answerRead } from './read-answer.ts';
import type { KeyWriteOp } from '../requests/request.ts';
import { countUnlogged, describeMisfit, inverse, keyChange, writesKeys } from './rows.ts';
import type { Executed, Log, State } from './store.ts';
import type { Medium } from './store-medium.ts';
import { planWrite, type Assignment } from './write-plan.ts';

export function storeStateOf(medium: Medium, log: Log): State {
  const { head, turn, kv, dedupe, tables } = medium;
  const view = { ...kv, size: () => head().keys };
  const digestKind = medium.logKind === 'wal' ? 'pages' : 'rows';

  const positionOf = (index: number): Position => ({ epoch: epochAt(head().epochs, index), index });
  const applied = (): Position => positionOf(head().applied);
  const assertNext = (entry: Entry): void => {
    const next = entry.at.index === head().applied + 1 && log.chainAt(entry.at) === entry.chain;
    assert(next, 'an entry is applied right after the one before it in the log', { at: entry.at });
  };
  const countApplied = (entry: Entry): void => {
    head().applied = entry.at.index;
    dedupe.add(entry);
  };
  return {
    execute(op) {
      const executed = op.kind === 'sql' ? tables.execute(op) : executeKeyWrite(medium, op);
      // These changes must be appended to the log before the transaction may commit.
      if (executed.ok && executed.body !== null) turn.unlogged += countUnlogged(executed.body);
      return executed;
    },
    draft: (text) => tables.draft(text),
    assign(assignments) {
      const changes = assignKeys(medium, assignments);
      turn.unlogged += changes.length;
      return changes;
    },
    assignUnlogged: (assignments) => void assignKeys(medium, assignments),
    read: (op) => answerRead(op, view),
    query: (op) => tables.read(op),
    repeated(client, seq) {
      const found = dedupe.find(client.toWellFormed(), seq);
      return found === null ? null : { at: positionOf(found.index), result: found.result };
    },
    apply(entry) {
      assertNext(entry);
      const stopped = applyBody(medium, entry.body);
      if (stopped !== null) return { ok: false, stopped };
      countApplied(entry);
      return { ok: true };
    },
    skip(entry) {
      assertNext(entry);
      medium.write();
      countApplied(entry);
    },
    undo(entry) {
      const newest = entry.at.index === head().applied && log.chainAt(entry.at) === entry.chain;
      assert(newest, 'only the entry that was applied last is undone', { at: entry.at });
      const opposite = findOpposite(entry.body);
      if (opposite === null || applyBody(medium, opposite) !== null) return false;
      head().applied = entry.at.index - 1;
      dedupe.remove(entry);
      return true;
    },
    applied,
    digest() {
      const digest = { kind: digestKind, at: applied(), value: head().digest } as const;
      const definitions = tables.hashTableDefinitions();
      return definitions === 0 ? digest : { ...digest, definitions };
    },
    size: () => head().keys,
  };
}

function executeKeyWrite(medium: Medium, op: KeyWriteOp): Executed {
  const plan = planWrite(op, medium.kv.get);
  if (!plan.ok) return plan;
  const { assignments, result } = plan;
  if (assignments.length === 0) return { ok: true, result, body: null };
  const changes = assignKeys(medium, assignments);
  // A wal log does not describe the write. Its entry has the pages that the commit has changed, or is null if they are too many.
  const body = logKinds[medium.logKind].describeKeyWrite?.(op, changes) ?? medium.commitPages!();
  return body === null ? { ok: false, code: 'too-large' } : { ok: true, result, body };
}

function assignKeys({ write, kv }: Medium, assignments: readonly Assignment[]): readonly RowChange[] {
  write();
  const changes: RowChange[] = [];
  for (const { key, value } of assignments) {
    const old = kv.assign(key, value);
    if (old !== null || value !== null) changes.push(keyChange(key, old, value));
  }
  return changes;
}

/** Only entries with all old values can be undone. */
function findOpposite(body: EntryBody): EntryBody | null {
  if (body.kind === 'rows') return { kind: 'rows', changes: inverse(body.changes) };
  return body.kind === 'epochStart' || body.kind === 'config' ? body : null;
}

/** Makes all changes of the entry, or makes none and returns why. */
function applyBody(medium: Medium, body: EntryBody): string | null {
  const { kv, tables } = medium;
  medium.write();
  switch (body.kind) {
    case 'epochStart':
    case 'config':
      return null;
    case 'rows':
      return writesKeys(body.changes) ? changeKeys(medium, body.changes) : tables.apply(body);
    case 'changes':
      if (!writesKeys(body.changes)) return tables.apply(body);
      return changeKeys(
        medium,
        body.changes.map((change) => addOldValue(change, kv.get)),
      );
    case 'operation': {
      const plan = planWrite(body.op, kv.get);
      if (!plan.ok) return `${body.op.kind} fails here: ${plan.code}`;
      assignKeys(medium, plan.assignments);
      return null;
    }
    case 'schema':
    case 'statement':
    case 'pages':
      return tables.apply(body);
    default:
      return unreachable(body);
  }
}

/** A trigger log names the old row only by its key. If the key does not exist, the change stays as it is, and fails. */
function addOldValue(change: RowChange, get: (key: string) => string | null): RowChange {
  const key = change.old?.['key'];
  const value = typeof key === 'string' ? get(key) : null;
  return value === null ? change : { ...change, old: keyChange(key as string, value, null).old };
}

/** A single change needs no savepoint: it is made or does nothing. */
function changeKeys({ atomically, kv }: Medium, changes: readonly RowChange[]): string | null {
  let failed: RowChange | undefined;
  const makeAll = (): boolean => {
    failed = changes.find((change) => !kv.tryChange(change));
    return failed === undefined;
  };
  if (changes.length > 1) atomically(makeAll);
  else makeAll();
  return failed === undefined ? null : describeMisfit(failed, ['key']);
}
