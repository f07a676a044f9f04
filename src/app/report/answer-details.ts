import { manualHistory } from '../../cluster/control/state-dir.ts';
import { parseOrNull } from '../../cluster/recording/files.ts';
import type { RecordedHistory } from '../../cluster/recording/recording.ts';
import { parsePosition, sameEpoch } from '../../replication/position.ts';
import { isFields } from '../../verify/history/events.ts';
import type { Operation } from '../../verify/history/operation.ts';
import type { Value } from '../../verify/history/value.ts';

/** The fields that only the answers to single commands have, and that the reader of the checkers drops. */
export class AnswerDetails {
  /** By the line of the invocation. */
  readonly #answers = new Map<number, Readonly<Record<string, Value>>>();

  constructor({ name, text }: RecordedHistory) {
    if (name !== manualHistory) return;
    const open = new Map<Value | undefined, number>();
    for (const [i, line] of text.split('\n').entries()) {
      const fields = parseOrNull(line) as Value;
      if (!isFields(fields)) continue;
      const { type, process, readAt = null, result = null } = fields;
      if (type === 'invoke') open.set(process, i + 1);
      else if (type === 'ok') this.#answers.set(open.get(process) ?? 0, { readAt, result });
    }
  }

  /** The value of a counter after an `incr`. */
  findResult(increment: Operation): string | undefined {
    return this.#findText(increment, 'result');
  }

  /** True if the node that answered a read is known to have applied the write. */
  hasApplied(read: Operation, write: Operation): boolean {
    const [readAt, writeAt] = [this.#findText(read, 'readAt'), write.at?.replace(/^\d+=/, '')].map((text) =>
      parsePosition(text ?? ''),
    );
    return !!readAt && !!writeAt && sameEpoch(readAt.epoch, writeAt.epoch) && readAt.index >= writeAt.index;
  }

  #findText({ line }: Operation, field: string): string | undefined {
    const value = this.#answers.get(line)?.[field];
    return typeof value === 'string' ? value : undefined;
  }
}
