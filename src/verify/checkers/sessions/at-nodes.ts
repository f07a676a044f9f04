import type { Operation } from '../../history/operation.ts';
import {
  alike,
  ReadsByEnd,
  type RegisterRead,
  type SourceRule,
  type Trail,
} from '../values/source-search.ts';
import type { Subject } from '../subject.ts';
import { entry, lastBegunByEnd } from '../walk.ts';
import { keyIs, describeOperation } from '../words.ts';

/** Null: the claim does not tell sessions apart. */
type GroupOf = (write: Operation) => string | null;

/**
 * The reads in which nodes have shown writes of registers. A node that has shown a write has applied it, and so it has
 * applied all writes that the guarantee puts before this one. The reads of one operation are in order, and come from one
 * node even if the history does not name it.
 */
export class ShownAtNodes {
  readonly #groupOf: GroupOf;
  /** By node, key (null: all keys) and group. */
  readonly #newest = new Map<string, Map<string | null, Map<string | null, ReadsByEnd>>>();
  readonly #reads: RegisterRead[] = [];

  constructor(groupOf: GroupOf) {
    this.#groupOf = groupOf;
  }

  learn(read: RegisterRead, trail: Trail): void {
    this.#reads[read.index] = read;
    const { node } = read.operation;
    if (node === null || read.version.from < 0) return;
    const byKey = entry(this.#newest, node, () => new Map<string | null, Map<string | null, ReadsByEnd>>());
    for (const key of [null, read.version.key]) {
      const groups = entry(byKey, key, () => new Map<string | null, ReadsByEnd>());
      entry(groups, this.#groupOf(writerOf(read)), () => new ReadsByEnd()).addIfNewer(read, trail);
    }
  }

  /** Earlier reads at the node of a read, among them the one with the newest write of each group. Key null: any key. */
  before({ index, operation }: RegisterRead, key: string | null): readonly RegisterRead[] {
    const found: RegisterRead[] = [];
    const groups = operation.node === null ? undefined : this.#newest.get(operation.node)?.get(key);
    for (const timeline of groups?.values() ?? []) {
      const newest = timeline.before(operation.start);
      if (newest !== undefined) found.push(newest);
    }
    for (let i = index - 1; this.#reads[i]?.operation === operation; i -= 1) {
      const { version } = this.#reads[i]!;
      if (version.from >= 0 && (key === null || version.key === key)) found.push(this.#reads[i]!);
    }
    return found;
  }
}

export function writerOf({ version }: RegisterRead): Operation {
  return version.writers[0]!;
}

/**
 * The rule that a node has each write that it has shown, and the writes of the same group that were acknowledged before
 * that one began. `because`: a clause that says why such an earlier write is due.
 */
export function writesInOrder(
  { operations, steps }: Subject,
  groupOf: GroupOf,
  because: (earlier: Operation) => string,
): SourceRule {
  const acknowledged = new Map<string, Operation[]>();
  for (const operation of operations) {
    if (operation.outcome !== 'ok') continue;
    for (const { kind, key } of steps[operation.id]!) {
      if (kind !== 'read') entry(acknowledged, key, () => []).push(operation);
    }
  }
  const lasts = new Map(
    [...acknowledged].map(([key, writes]) => [
      key,
      new Map([...Map.groupBy(writes, groupOf)].map(([group, own]) => [group, lastBegunByEnd(own)])),
    ]),
  );
  const shown = new ShownAtNodes(groupOf);
  return {
    learn: (read, trail) => shown.learn(read, trail),
    limitsOf(read) {
      const { key } = read.version;
      let strictest: readonly [seen: RegisterRead, due: Operation] | undefined;
      for (const seen of shown.before(read, key)) {
        if (seen.version.from > (strictest?.[1].start ?? -1)) strictest = [seen, writerOf(seen)];
      }
      for (const seen of shown.before(read, null)) {
        if (seen.version.from <= (strictest?.[1].start ?? -1)) continue;
        const due = lasts.get(key)?.get(groupOf(writerOf(seen)))?.(seen.version.from) ?? null;
        if (due !== null && due.start > (strictest?.[1].start ?? -1)) strictest = [seen, due];
      }
      if (strictest === undefined) return null;
      const [seen, due] = strictest;
      const isShown = due === writerOf(seen);
      return {
        floor: due.start,
        tooOld: () => ({
          reads: [[seen, isShown || groupOf(due) === null ? alike.later : alike.laterOfSession]],
          writes: [due],
          why: () => describeOldRead(read, seen, isShown ? 'it had applied it' : because(due)),
        }),
      };
    },
  };
}

export function describeOldRead(
  { operation, version }: RegisterRead,
  seen: RegisterRead,
  because: string,
): readonly string[] {
  return [
    `${operation.node === null ? 'the same operation' : `node ${operation.node}`} had shown ${describeOperation(writerOf(seen))}; ${because}`,
    `yet ${describeOperation(operation)} saw ${keyIs(version.key, version.value)}, which is older`,
  ];
}
