import type { Subject } from '../../../../src/verify/checkers/subject.ts';
import { precedes, type Operation } from '../../../../src/verify/history/operation.ts';
import { formatValue, type Value } from '../../../../src/verify/history/value.ts';

/** A read, or what a cas found, and the steps its operation had taken before. */
interface Read {
  readonly operation: Operation;
  readonly place: number;
  readonly key: string;
  readonly value: Value;
}

interface Write {
  readonly operation: Operation;
  readonly key: string;
  readonly text: string;
}

/**
 * The guarantees of sessions as their sentences say them: every read beside every other operation. Slow, and without
 * any cleverness to be wrong about. Values must be unique: see `someSources`.
 */
export class Sessions {
  readonly #subject: Subject;
  readonly #reads: readonly Read[];
  readonly #writes: readonly Write[];

  constructor(subject: Subject) {
    this.#subject = subject;
    const { operations, steps } = subject;
    this.#reads = operations.flatMap((operation) =>
      operation.outcome !== 'ok'
        ? []
        : steps[operation.id]!.flatMap((step, place): readonly Read[] => {
            const { kind, key } = step;
            if (kind === 'read') return [{ operation, place, key, value: step.value }];
            return kind === 'cas' ? [{ operation, place, key, value: step.from }] : [];
          }),
    );
    this.#writes = operations.flatMap((operation) =>
      operation.outcome === 'fail'
        ? []
        : steps[operation.id]!.flatMap(({ kind, key, value }) =>
            kind === 'read' ? [] : [{ operation, key, text: formatValue(value) }],
          ),
    );
  }

  /** A session reads a version that is older than its own write before, or without what it had added. */
  get readsOwnWrites(): boolean {
    return this.#showsWrites(isEarlier);
  }

  /** The same for the acknowledged writes of all sessions. */
  get readsFresh(): boolean {
    return this.#showsWrites(isAcknowledgedBefore);
  }

  #showsWrites(isDue: (write: Operation, read: Operation) => boolean): boolean {
    return !this.#reads.some((read) =>
      this.#writes.some(
        (write) =>
          write.key === read.key &&
          isDue(write.operation, read.operation) &&
          (this.#isCollection
            ? !elements(read.value).includes(write.text)
            : this.#isOlderThanWrite(read, write.operation)),
      ),
    );
  }

  /** A session reads an older version than before, or one it had seen replaced, or without what it had seen. */
  get readsMonotonically(): boolean {
    return !this.#reads.some((first) =>
      this.#reads.some((last) => {
        if (first.key !== last.key || !isEarlier(first.operation, last.operation)) return false;
        if (this.#isCollection) {
          return elements(first.value).some((text) => !elements(last.value).includes(text));
        }
        return this.#isOlder(last, first) || this.#wasReplaced(first, last);
      }),
    );
  }

  /** A node that shows a session's write also shows all that this session had written before. */
  get writesMonotonically(): boolean {
    return !this.#breaksOrder(
      (earlier, later) => earlier.session === later.session && isAcknowledgedBefore(earlier, later),
    );
  }

  /** A node that shows a write also shows all writes that had been acknowledged before it. */
  get showsPrefixes(): boolean {
    return !this.#breaksOrder(isAcknowledgedBefore);
  }

  /** A node that shows a write also shows all that its writer had read before. */
  get writesFollowReads(): boolean {
    const readBefore = (later: Operation): readonly Read[] =>
      this.#reads.filter(({ operation }) => isEarlier(operation, later));
    if (this.#isCollection) {
      return !this.#breaksOrder((_, later, text, key) =>
        readBefore(later).some((read) => read.key === key && elements(read.value).includes(text)),
      );
    }
    return !this.#someShown((last, later, laterKey) =>
      readBefore(later).some(
        (read) =>
          read.key === last.key &&
          (this.#isOlder(last, read) ||
            // The writer's own write to the same key replaced the value that it had read.
            (laterKey === last.key &&
              formatValue(read.value) === formatValue(last.value) &&
              this.#writersOf(last).every((writer) => writer !== later))),
      ),
    );
  }

  get #isCollection(): boolean {
    return this.#subject.kind === 'set' || this.#subject.kind === 'list';
  }

  /** `isBefore(earlier, later)`: whoever has shown the later write must show the earlier one. */
  #breaksOrder(
    isBefore: (earlier: Operation, later: Operation, text: string, key: string) => boolean,
  ): boolean {
    if (!this.#isCollection) {
      return this.#someShown((last, later, laterKey) =>
        this.#writes.some(
          ({ operation, key }) =>
            key === last.key &&
            (isBefore(operation, later, '', key) || (operation === later && laterKey === key)) &&
            this.#isOlderThanWrite(last, operation),
        ),
      );
    }
    return this.#writes.some(({ operation: earlier, key, text }) => {
      const isDue = (later: Operation): boolean => later !== earlier && isBefore(earlier, later, text, key);
      return this.#reads.some((read) => {
        if (read.key !== key) return false;
        const shown = elements(read.value);
        const at = shown.indexOf(text);
        if (at < 0) {
          return [...shown.flatMap((one) => this.#onlyWriterOf(key, one)), ...this.#shownBefore(read)].some(
            isDue,
          );
        }
        // In one list, what came before stands before.
        const ahead = this.#subject.kind === 'list' ? shown.slice(0, at) : [];
        return ahead.flatMap((one) => this.#onlyWriterOf(key, one)).some(isDue);
      });
    });
  }

  /** Some read at a node that had shown a write before: `bad(read, that write, its key)`. */
  #someShown(bad: (read: Read, later: Operation, key: string) => boolean): boolean {
    return this.#reads.some((read) =>
      this.#reads.some(
        (before) =>
          isSeenBefore(before, read) &&
          this.#writersOf(before).length === 1 &&
          formatValue(before.value) !== formatValue(this.#subject.initial) &&
          bad(read, this.#writersOf(before)[0]!, before.key),
      ),
    );
  }

  /** Those whose elements the same node, or the same operation, had shown before this read. */
  #shownBefore(read: Read): readonly Operation[] {
    return this.#reads
      .filter((before) => isSeenBefore(before, read))
      .flatMap(({ key, value }) => elements(value).flatMap((text) => this.#onlyWriterOf(key, text)));
  }

  #onlyWriterOf(key: string, text: string): readonly Operation[] {
    return this.#writersOf({ key, value: text }, true);
  }

  #writersOf({ key, value }: { key: string; value: Value }, isText = false): readonly Operation[] {
    const text = isText ? value : formatValue(value);
    return this.#writes
      .filter((write) => write.key === key && write.text === text)
      .map((write) => write.operation);
  }

  /** Every write of the version had ended before the other write began; the beginning is older than any write. */
  #isOlderThanWrite(version: { key: string; value: Value }, write: Operation): boolean {
    const writers = this.#writersOf(version);
    if (writers.length === 0 && formatValue(version.value) !== formatValue(this.#subject.initial))
      return false;
    return writers.every((writer) => precedes(writer, write));
  }

  #isOlder(a: Read, b: Read): boolean {
    const writers = this.#writersOf(b);
    const isInitial = formatValue(b.value) === formatValue(this.#subject.initial);
    return !isInitial && writers.length > 0 && writers.every((writer) => this.#isOlderThanWrite(a, writer));
  }

  /** The session saw the value, then another, then it again. */
  #wasReplaced(first: Read, last: Read): boolean {
    return (
      formatValue(first.value) === formatValue(last.value) &&
      this.#reads.some(
        (between) =>
          between.key === last.key &&
          formatValue(between.value) !== formatValue(last.value) &&
          isEarlier(first.operation, between.operation) &&
          isEarlier(between.operation, last.operation),
      )
    );
  }
}

/** In the order of one session. */
function isEarlier(a: Operation, b: Operation): boolean {
  return a.session === b.session && a.outcome === 'ok' && precedes(a, b);
}

function isAcknowledgedBefore(a: Operation, b: Operation): boolean {
  return a.outcome === 'ok' && precedes(a, b);
}

/** By the same node, or earlier in the same operation. */
function isSeenBefore(a: Read, b: Read): boolean {
  if (a.operation === b.operation) return a.place < b.place;
  return (
    a.operation.node !== null && a.operation.node === b.operation.node && precedes(a.operation, b.operation)
  );
}

function elements(value: Value): readonly string[] {
  return Array.isArray(value) ? (value as readonly Value[]).map(formatValue) : [];
}
