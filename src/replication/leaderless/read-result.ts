import type { NodeId } from '../node-id.ts';
import type { Outcome, Result, Version } from '../request.ts';
import { joinClocks, positionOfDot } from '../version-vector.ts';
import type { LeaderlessCore } from './core.ts';
import { knownClock, newestPosition, oneValueOf, valuesOf, type KeyVersions } from './siblings.ts';
import type { Task } from './task.ts';

/** The versions at each home that has answered. */
type Held = ReadonlyMap<NodeId, KeyVersions>;

/** The result of a read, in the form that its operation asks for. */
export function formReadResult(
  core: LeaderlessCore,
  task: Task,
  shown: KeyVersions,
  held: Held,
): Pick<Extract<Outcome, { type: 'ok' }>, 'at' | 'result' | 'context'> {
  const { key, op } = task;
  // Other reads do not show all values, and a write replaces everything that its context covers.
  const showsAll = op.kind === 'get' || op.kind === 'versions';
  const context = core.formatContext(key, joinClocks(knownClock(shown), task.context ?? []));
  return { at: newestPosition(shown), result: resultOf(task, shown, held), ...(showsAll ? { context } : {}) };
}

function resultOf({ op, replicas }: Task, shown: KeyVersions, held: Held): Result {
  const values = valuesOf(shown);
  switch (op.kind) {
    case 'mget':
      return { kind: 'values', values: [oneValueOf(shown)] };
    case 'exists':
      return { kind: 'count', count: values.length > 0 ? 1 : 0 };
    case 'versions':
      return {
        kind: 'replicas',
        replicas: replicas.map((node) => ({ node, versions: versionsAt(held.get(node)) })),
      };
    default:
      return { kind: 'siblings', values };
  }
}

function versionsAt(held: KeyVersions | undefined): readonly Version[] | null {
  return held?.siblings.map((one) => ({ at: positionOfDot(one), value: one.value })) ?? null;
}
