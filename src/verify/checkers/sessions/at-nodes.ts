/**
 * Checks, for registers, that each node applies writes in the order that a guarantee demands. A node that has shown a
 * write has applied it, and so it must have applied all writes that the guarantee puts before that one:
 *
 *     write x=1, write y=1    then at node n2: read y → 1, read x → nil    n2 has the second write without the first
 *
 * The order across keys is judged for each node, and not for each reader. If a session moves from an up-to-date replica
 * to an old one, its reads go back, but the order of writes is intact.
 */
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

/** Writes are ordered only within their group, such as their session. Null: all writes are in one group. */
type GroupOf = (write: Operation) => string | null;

/**
 * The reads in which nodes have shown writes. The reads of one operation are in order, and come from one node even if
 * the history does not name it.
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
    // A version from before time 0 is the initial value, which is no write.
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

    // The earlier reads of the same transaction.
    for (let i = index - 1; this.#reads[i]?.operation === operation; i -= 1) {
      const { version } = this.#reads[i]!;
      if (version.from >= 0 && (key === null || version.key === key)) found.push(this.#reads[i]!);
    }
    return found;
  }
}

/** The write that a read has seen. If its value has several writes, `searchSources` has chosen one of them. */
export function writerOf({ version }: RegisterRead): Operation {
  return version.writers[0]!;
}

/**
 * The rule that a node has each write that it has shown, and the writes of the same group that were acknowledged before
 * that one began. `because`: a clause that says why the node must have such an earlier write.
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

  // By key and group: a function that finds the last write that was acknowledged before a moment.
  const lastWriteFinders = new Map(
    [...acknowledged].map(([key, writes]) => [
      key,
      new Map([...Map.groupBy(writes, groupOf)].map(([group, ofGroup]) => [group, lastBegunByEnd(ofGroup)])),
    ]),
  );

  const shown = new ShownAtNodes(groupOf);
  return {
    learn: (read, trail) => shown.learn(read, trail),
    limitsOf(read) {
      const { key } = read.version;

      // Find the newest write of this key that the node must have, and the earlier read at the node that proves it.
      // That read has shown either this write (first loop), or a later write of its group to any key (second loop).
      let strictest: { readonly proof: RegisterRead; readonly write: Operation } | undefined;
      const floor = (): number => strictest?.write.start ?? -1;
      for (const proof of shown.before(read, key)) {
        if (proof.version.from > floor()) strictest = { proof, write: writerOf(proof) };
      }
      for (const proof of shown.before(read, null)) {
        if (proof.version.from <= floor()) continue;
        const findLastWrite = lastWriteFinders.get(key)?.get(groupOf(writerOf(proof)));
        const write = findLastWrite?.(proof.version.from) ?? null;
        if (write !== null && write.start > floor()) strictest = { proof, write };
      }
      if (strictest === undefined) return null;

      const { proof, write } = strictest;
      const wasShown = write === writerOf(proof);
      return {
        floor: write.start,
        tooOld: () => ({
          reads: [[proof, wasShown || groupOf(write) === null ? alike.later : alike.laterOfSession]],
          writes: [write],
          why: () => describeOldRead(read, proof, wasShown ? 'it had applied it' : because(write)),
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
