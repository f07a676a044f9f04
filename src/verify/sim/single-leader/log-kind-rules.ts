/**
 * Checks what depends on the kind of log: logical, statement or trigger. Each write must have the body of that kind.
 * And a node with entries that its leader lacks must undo them, unless it cannot: only a logical log has the old values
 * to undo an applied write. With another log, or after it has trimmed such an entry, the node installs a snapshot
 * instead.
 */
import { isWriteEntry, type BodyKind, type Entry } from '../../../replication/log/entry.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import type { SimulatedLogKind } from '../memory-data.ts';
import { must } from '../must.ts';
import type { Ghost } from './ghost.ts';
import type { JudgedTurn } from './judged-turn.ts';

/** Not imported from the stores, so that a store which logs the wrong kind of body breaks the rule. */
const bodyKinds: Readonly<Record<SimulatedLogKind, BodyKind>> = {
  logical: 'rows',
  statement: 'operation',
  trigger: 'changes',
};

export class LogKindRules {
  /** Coverage counters, which show that the seeds reach these cases. */
  readonly marks: Record<string, number> = {};
  readonly #kind: SimulatedLogKind;

  constructor(ghost: Ghost, kind: SimulatedLogKind) {
    this.#kind = kind;
    ghost.onEntry.push((entry) => this.#checkEntry(entry));
  }

  /** A failed undo falls back to a snapshot. Without this rule, that would hide a bug in the undo of rows. */
  check({ cut, before, effects, mirror }: JudgedTurn): void {
    const oldest = cut.at(-1);
    if (oldest === undefined || before === null) return;
    const wasTrimmed = oldest.at.index <= before.base.index;
    const tookSnapshot = effects.some(
      (effect) => effect.type === 'trace' && effect.event.name === 'snapshot-installed',
    );
    if (wasTrimmed || !tookSnapshot) return;

    const hasAppliedWrite = cut.some(
      (entry) => isWriteEntry(entry) && entry.at.index <= before.applied.index,
    );
    must(hasAppliedWrite && this.#kind !== 'logical', 'a node that can rewind takes no snapshot instead', {
      node: mirror.node,
      from: formatPosition(oldest.at),
    });
    this.#mark('snapshot instead of undo');
  }

  #checkEntry(entry: Entry): void {
    if (!isWriteEntry(entry)) return;
    must(entry.body.kind === bodyKinds[this.#kind], 'a write is logged as the kind of log says', () => ({
      at: formatPosition(entry.at),
      log: this.#kind,
      entry: entry.body.kind,
    }));
    this.#mark('write');
  }

  #mark(what: string): void {
    const name = `${this.#kind} log: ${what}`;
    this.marks[name] = (this.marks[name] ?? 0) + 1;
  }
}
