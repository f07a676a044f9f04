/**
 * Finds duplicate and missing writes with the one number that the command of `--count` prints, such as a count of rows.
 *
 * It first measures what a probe adds without a fault. Afterwards, a probe that passes has to add that amount, and one that
 * fails may add it or not. If each probe adds 1, and one has passed and one has failed, the number has to grow by 1 or 2.
 * A growth of 3 is a duplicate. Only differences count, so the database may have any data before.
 */
import { count } from '../../../lib/text.ts';
import { describeEnd, type CapturedRun } from '../program/captured-run.ts';
import { listLastLines } from '../program/output.ts';
import type { HolderParts } from './hold-queries.ts';
import { firstProbeMs } from './prober.ts';
import { ScenarioStop, type CountGrowth } from './verdicts.ts';

export interface CounterParts extends HolderParts {
  /** Runs the command of `--count`. */
  readonly count: (() => Promise<CapturedRun>) | null;
}

/** These have to add the same amount. */
const cleanProbes = 3;
/** The shortest time for which the number has to stay the same without probes, before the server gets the blame. */
const minQuietMs = 1000;
/** The pause between two runs of the command, while a write is missing. */
const pauseMs = 250;
const steadyFix =
  'let --count print a number that each probe changes by the same amount before it ends, and that nothing else changes; or use --verify';

/** Its methods throw ScenarioStop if the number cannot judge the server. */
export class WriteCounter {
  /** Set if a duplicate was one of two explanations for the number. */
  doubt: ScenarioStop | null = null;
  /** Since the last `restart`, the number has grown too much, but perhaps by the late first write of an earlier probe. */
  needsRepeat = false;
  readonly #parts: CounterParts;
  #perProbe = 0;
  /** The number, the count of probes and the time at the last `restart`. */
  #start = { value: 0, probes: 0, atMs: 0 };
  /** The failed probes at the first check after `restart`, which are those that the lost reply has hit. */
  #failedAtLoss: number | undefined;
  /** The failed probes that have not written, before the last `restart` and since. A server may finish their work later. */
  #unwritten = { earlier: 0, recent: 0 };

  constructor(parts: CounterParts) {
    this.#parts = parts;
  }

  /** Measures what a probe adds without a fault. */
  async calibrate(): Promise<void> {
    const amounts: number[] = [];
    let before = await this.#read();
    while (amounts.length < cleanProbes) {
      if ((await this.#parts.prober.single(firstProbeMs)).exit !== 0)
        throw new ScenarioStop('not-decided', 'a probe did not pass before the fault');
      const after = await this.#read();
      amounts.push(after - before);
      before = after;
    }

    this.#perProbe = amounts[0]!;
    if (this.#perProbe === 0 || amounts.some((amount) => amount !== this.#perProbe))
      throw new ScenarioStop(
        'not-decided',
        `without a fault, ${count(cleanProbes, 'probe')} changed the number of --count by ${amounts.join(', ')}`,
        { fix: steadyFix },
      );
  }

  /** Forgets the probes so far. Each of them that has failed would leave room for one duplicate. */
  async restart(): Promise<void> {
    const { prober } = this.#parts;
    const earlier = this.needsRepeat ? 0 : this.#unwritten.earlier + this.#unwritten.recent;
    this.#unwritten = { earlier, recent: 0 };
    this.needsRepeat = false;
    this.#failedAtLoss = undefined;
    this.#start = { value: await this.#read(), probes: prober.probes.length, atMs: prober.nowMs };
  }

  /** Returns null if the probes since the last `restart` explain the number. */
  async findWrongGrowth(): Promise<CountGrowth | null> {
    const { prober, withinMs, isSecondStore } = this.#parts;
    let growth = await this.#measure();
    // A probe may rightly pass without a write to the second store.
    const lacksWrite = (): boolean => !isSecondStore && growth.added / growth.perProbe < growth.passed;
    const hasArrived = async (): Promise<boolean> => {
      growth = await this.#measure();
      return !lacksWrite();
    };
    // The server may have queued the write until it has a connection again.
    if (lacksWrite() && !(await prober.until(hasArrived, withinMs, pauseMs))) return growth;

    const writes = growth.added / growth.perProbe;
    this.#failedAtLoss ??= growth.probes - growth.passed;
    this.#unwritten.recent = Math.max(0, growth.probes - writes);
    if (writes <= growth.passed + this.#failedAtLoss) return null;

    // Another failed probe can explain the surplus. If it is an earlier one, a repeat of the loss shows a real duplicate again.
    if (writes <= growth.probes + this.#unwritten.earlier) {
      this.needsRepeat ||= writes > growth.probes;
      this.doubt ??= new ScenarioStop(
        'not-decided',
        'after a lost reply, either a retry wrote twice, or another probe wrote although it failed',
        { fix: 'store $REPLAB_PROBE_ID, and look for duplicates with --verify instead of --count' },
      );
      return null;
    }

    // Another writer would look like a duplicate. It would also show in an equally long time without probes.
    this.#parts.progress('checking that only probes change the number of --count');
    await prober.wait(Math.max(minQuietMs, prober.nowMs - this.#start.atMs));
    if ((await this.#measure()).added !== growth.added)
      throw new ScenarioStop('not-decided', 'the number of --count also changes without a probe', {
        fix: `if a late retry does that, shorten its backoff; or else ${steadyFix}`,
      });
    return growth;
  }

  async #measure(): Promise<CountGrowth> {
    const probes = this.#parts.prober.probes.slice(this.#start.probes);
    const passed = probes.filter(({ exit }) => exit === 0).length;
    const added = (await this.#read()) - this.#start.value;
    return { probes: probes.length, passed, added, perProbe: this.#perProbe };
  }

  /** The output may have other lines too, such as the heading of a table or a warning of the client. */
  async #read(): Promise<number> {
    const run = await this.#parts.count!();
    const numbers = run.output.split('\n').filter((line) => /^\s*-?\d{1,15}\s*$/.test(line));
    if (run.exit === 0 && numbers.length === 1) return Number(numbers[0]);

    const problem =
      run.exit === 0
        ? `printed ${numbers.length === 0 ? 'no line that is' : 'several lines that are'} only a whole number`
        : describeEnd(run);
    throw new ScenarioStop('not-decided', `--count ${problem}`, {
      errors: listLastLines(run.output),
      fix:
        run.exit === null
          ? 'give it more time with --timeout'
          : 'correct the command, which has to print one whole number on a line of its own, and exit with 0',
    });
  }
}
