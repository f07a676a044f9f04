/**
 * Limits the work of shrinking a *witness*, the operations that show a violation, because the verdict must not wait for
 * it.
 *
 * Shrinking has several stages. Each gets a fixed number of steps, so that an easy witness is the same on every
 * machine. After those it goes on only until it is *late*: until it has taken as long as the verdict did. So a hard
 * witness can keep needless operations, and differ between runs. `cutShort` then names the limit that was reached.
 */
import type { CutShort, OutOfTime } from '../checker.ts';

/** The most operations to check in total, which takes some seconds. */
const workMax = 2_000_000;
/** The steps that each stage may take even if it is late: about a tenth of a second. */
const guaranteedSteps = 150_000;
/** To check one operation takes about as long as this many steps of a search. */
const operationSteps = 5;

export class Effort {
  readonly #outOfTime: OutOfTime;
  readonly #isLate: OutOfTime;
  #work = 0;
  #steps = 0;
  #cutShort: CutShort | null = null;

  /**
   * `outOfTime` is the budget of the whole claim. `isLate` is never true with `--shrink`, or for a history of up to 24
   * operations.
   */
  constructor(outOfTime: OutOfTime, isLate: OutOfTime) {
    this.#outOfTime = outOfTime;
    this.#isLate = isLate;
  }

  /** The limit that last ended a stage; null: none did. */
  get cutShort(): CutShort | null {
    return this.#cutShort;
  }

  /** Each stage gets at least a tenth of the work, whatever the stages before it have used. */
  beginStage(): void {
    this.#work = Math.min(this.#work, workMax * 0.9);
    this.#steps = 0;
  }

  /**
   * Counts one check of a part of the history. `named`: the number of operations that its witness would name. `all`:
   * the number of checked operations, which include the writes that stand in for the rest of the history.
   */
  countCheck(named: number, all: number): void {
    this.#work += named;
    this.#steps += all * operationSteps;
  }

  /** Counts one step of a search, which costs `work` checked operations. Returns whether shrinking has to stop. */
  isOverAfterStep(work: number): boolean {
    this.#work += work;
    this.#steps += 1;
    if (this.#work > workMax) this.#cutShort = 'work';
    else if (this.#outOfTime()) this.#cutShort = 'budget';
    else if (this.#steps > guaranteedSteps && this.#isLate()) this.#cutShort = 'late';
    else return false;
    return true;
  }
}
