import type { CutShort, OutOfTime } from '../checker.ts';

/** The most operations to check in total, which takes some seconds. */
const workMax = 2_000_000;
/** The steps that each stage may take even if it is late: about a tenth of a second. */
const sureSteps = 150_000;
/** To check an operation takes about as long as so many steps of a search. */
const operationSteps = 5;

/**
 * Limits the work on one witness. The first steps are counted and not timed, so that an easy witness is the same on
 * every machine.
 */
export class Effort {
  readonly #outOfTime: OutOfTime;
  readonly #isLate: OutOfTime;
  #work = 0;
  #steps = 0;
  #cutShort: CutShort | null = null;

  constructor(outOfTime: OutOfTime, isLate: OutOfTime) {
    this.#outOfTime = outOfTime;
    this.#isLate = isLate;
  }

  /** The limit that last ended a stage; null: none did. */
  get cutShort(): CutShort | null {
    return this.#cutShort;
  }

  /** Each stage gets some work, whatever the one before has used. */
  beginStage(): void {
    this.#work = Math.min(this.#work, workMax * 0.9);
    this.#steps = 0;
  }

  /** `all` includes the unknown writes that stand for the rest of the history. */
  countCheck(named: number, all: number): void {
    this.#work += named;
    this.#steps += all * operationSteps;
  }

  isOverAfterStep(work: number): boolean {
    this.#work += work;
    this.#steps += 1;
    if (this.#work > workMax) this.#cutShort = 'work';
    else if (this.#outOfTime()) this.#cutShort = 'budget';
    else if (this.#steps > sureSteps && this.#isLate()) this.#cutShort = 'late';
    else return false;
    return true;
  }
}
