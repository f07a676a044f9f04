/**
 * The mistakes in the file of a lab. The parser goes on after each one, so that the author gets all of them at once:
 *
 *     replab: failover.replab:2 is not valid.
 *       why: > means nothing here: quote it. A line is one command.
 *       also: line 5: There is no command "helth". Did you mean heal?
 *
 * The error has its `MistakeList` as the cause. So `checkEach`, which checks the command lines later, can add to the list.
 */
import { hasErrorCode, ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { Lab } from '../lab.ts';

export interface Mistake {
  readonly line: number;
  /** Sentences that say what was expected. */
  readonly detail: string;
}

/** A file with more mistakes is probably no lab at all, and a longer list would only hide the first one. */
const maxMistakes = 20;

/** An error in the file of a lab. `expected` is a sentence. */
export function mistake(file: string, line: number, expected: string): ReplabError {
  return new ReplabError('bad-lab', { file, line, detail: expected });
}

/** Collects the mistakes of one file. */
export class MistakeList {
  readonly file: string;
  /** The parts of the lab that could be read. Its command lines can still be checked. */
  draft: Lab | null = null;
  readonly #mistakes: Mistake[] = [];

  constructor(file: string) {
    this.file = file;
  }

  add(line: number, detail: string): void {
    if (!this.isFull) this.#mistakes.push({ line, detail });
  }

  /** Reads one part of the file. If that throws `bad-lab`, adds the mistake and returns null. A full list reads no more. */
  attempt<T>(read: () => T): T | null {
    if (this.isFull) return null;
    try {
      return read();
    } catch (error) {
      if (!hasErrorCode(error, 'bad-lab')) throw error;
      for (const { line, detail } of MistakeList.of(error).list()) this.add(line, detail);
      return null;
    }
  }

  /** Whether a line from `first` up to `end`, which is not included, has a mistake. */
  hasAnyIn(first: number, end = Infinity): boolean {
    return this.#mistakes.some(({ line }) => line >= first && line < end);
  }

  get isFull(): boolean {
    return this.#mistakes.length >= maxMistakes;
  }

  /** In the order of the file. */
  list(): readonly Mistake[] {
    return this.#mistakes.toSorted((a, b) => a.line - b.line);
  }

  /** Throws one `bad-lab` for all mistakes. Its facts are those of the first, and `also` has a line for each other. */
  throwIfAny(): void {
    const [first, ...others] = this.list();
    if (first === undefined) return;
    const also = others.map(({ line, detail }) => `line ${line}: ${detail.replaceAll('\n', ' ')}`).join('\n');
    throw new ReplabError('bad-lab', { file: this.file, ...first, ...(also && { also }) }, { cause: this });
  }

  /** The list behind an error. */
  static of({ cause, facts }: ReplabError<'bad-lab'>): MistakeList {
    if (cause instanceof MistakeList) return cause;
    const single = new MistakeList(String(facts.file));
    single.add(facts.line ?? 1, String(facts.detail));
    return single;
  }
}
