/**
 * The scenario `lose-reply` finds a retry that is not idempotent. A client that gets no reply cannot know whether the database
 * has run its query, and writes twice if it simply sends the query again. So the proxy passes each query of a probe to the
 * database, and drops the reply. It does so twice, because many clients retry only after a reset, or only after a timeout.
 *
 * For a probe that makes the server send a SELECT and an INSERT, the steps are:
 *
 *     the reply to query 1 is lost by a reset
 *     the reply to query 2 is lost by a reset
 *     the reply to query 1 is lost by silence
 *     the reply to query 2 is lost by silence
 *
 * The proxy knows no protocol, and an idempotent retry repeats its query too. So only the data can tell a bug: `WriteCounter`
 * checks the number of `--count` around each step, and the trial runs `--verify` after the last.
 */
import { exactDuration } from '../../../lib/duration.ts';
import { QueryHolder } from './hold-queries.ts';
import type { QuerySamples } from './hold-targets.ts';
import { chooseReplyTarget, joinSamples, listReplyTargets, type ReplyTarget } from './reply-targets.ts';
import { hasFailed, type ProbeRun } from './recovery.ts';
import type { ScenarioCourse } from './result.ts';
import { ScenarioStop, type Miscount } from './verdicts.ts';
import { WriteCounter, type CounterParts } from './write-counter.ts';

const ways = ['a reset', 'silence'] as const;
type Way = (typeof ways)[number];

/** How often in a row the proxy may wait in vain for a usual query. */
const maxMisses = 3;
/** A client may reconnect first, and retry afterwards. Its write shows most clearly before the next probe begins. */
const lateRetryMs = 1000;
const noSamples: QuerySamples = { idle: [], probes: [[]] };

export class ReplyLoser {
  /** One for each lost reply. */
  readonly steps: ScenarioCourse['steps'][number][] = [];
  readonly caveats = new Set<string>();
  /** Set if the number of `--count` was wrong. No further reply is lost after that. */
  miscount: Miscount | null = null;
  readonly #parts: CounterParts;
  readonly #holder: QueryHolder;
  readonly #counter: WriteCounter | null;
  #samples = noSamples;
  /** Completes "after …" for the newest lost reply. */
  #lastLoss = '';
  /** The same for each probe that has lost a reply. */
  readonly #losses = new Map<ProbeRun, string>();

  constructor(parts: CounterParts) {
    this.#parts = parts;
    this.#holder = new QueryHolder(parts, [parts.database.leader]);
    this.#counter = parts.count === null ? null : new WriteCounter(parts);
  }

  /** Returns null if the test is complete, or else why a recovery would prove nothing. */
  async loseEachReply(): Promise<ScenarioStop | null> {
    this.#parts.progress('watching the queries of the server');
    await this.#counter?.calibrate();
    this.#samples = await this.#takeSamples();
    const targets = listReplyTargets(this.#samples);
    if (targets.every(({ role }) => role === 'rare'))
      throw new ScenarioStop('not-decided', 'the server sent the database no query during most probes', {
        fix: 'let the server write, and not the probe itself',
      });

    for (const way of ways) {
      const miss = await this.#loseAllBy(way, countProbeQueries(targets));
      if (miss !== null || this.miscount !== null) return miss;
    }
    return null;
  }

  /** Call this after the trial's own probes, which have given a late retry some more seconds. Returns as `loseEachReply` does. */
  async checkCountAgain(): Promise<ScenarioStop | null> {
    if (this.miscount === null) await this.#hasMiscount();
    return this.#counter?.doubt ?? null;
  }

  /** Completes "after …" for the first lost reply whose probe has not ended yet. */
  findHungLoss(): string | undefined {
    return [...this.#losses].find(([probe]) => probe.exit === null)?.[1];
  }

  /** `queries`: how many a probe has caused before the first loss. */
  async #loseAllBy(way: Way, queries: number): Promise<ScenarioStop | null> {
    const tried: ReplyTarget[] = [];
    const lostBefore = this.steps.length;
    for (let misses = 0; misses < maxMisses;) {
      const target = chooseReplyTarget(listReplyTargets(this.#samples), tried);
      if (target === undefined) {
        const isComplete = countProbeQueries(tried) >= queries && this.steps.length > lostBefore;
        return isComplete ? null : missQuery(way);
      }

      await this.#counter?.restart();
      const isLost = await this.#loseReply(target, way, tried.length + 1);
      if (!isLost && target.role !== 'rare') {
        misses += 1;
        this.#samples = joinSamples(this.#samples, await this.#takeSamples());
        continue;
      }
      misses = 0;
      tried.push(target);
      if (!isLost) continue;

      if (this.#counter !== null) await this.#parts.prober.wait(lateRetryMs);
      // The trial reports the crash. A `--count` that asks the server would fail first, and hide it.
      if ((await this.#parts.server.findCrash()) !== null) return missQuery(way);
      if (await this.#hasMiscount()) return null;

      if (!(await this.#awaitRecovery()))
        return new ScenarioStop(
          'not-decided',
          `probes did not work as before within ${exactDuration(this.#parts.withinMs)} after ${this.#lastLoss}, so later queries are untested`,
          { fix: 'give --within more time than the timeouts and pauses of the server' },
        );
      // An error can change the kinds of all queries: in MongoDB, each names its session, and an error ends that session.
      this.#samples = await this.#takeSamples();
      // The server may have answered the probe first, and retried afterwards.
      if (await this.#hasMiscount()) return null;
      if (this.#counter?.needsRepeat === true) tried.pop();
    }
    return missQuery(way);
  }

  /** Returns false if the server has not sent this query, or the database has not answered it. */
  async #loseReply(target: ReplyTarget, way: Way, number: number): Promise<boolean> {
    const { prober, server, progress } = this.#parts;
    const step = { atMs: prober.nowMs, text: `the reply to query ${number} is lost by ${way}` };
    progress(`trying to lose the reply to query ${number} by ${way}`);
    const isLost = await this.#holder.loseReply(target.request);
    const probe = prober.probes.at(-1)!;
    const hasEnded = (): boolean => probe.exit !== null || server.exit !== null;
    if (isLost) {
      this.steps.push(step);
      this.#lastLoss = `the reply to query ${number} was lost by ${way}`;
      this.#losses.set(probe, this.#lastLoss);
      if (way === 'silence') await this.#awaitTimeout(probe);
    }

    // Any new rule of the gate resets the connection that has lost its reply.
    await this.#holder.watch();
    await prober.until(hasEnded, this.#holder.waitMs);
    return isLost;
  }

  /**
   * Waits until the client closes the connection, or the probe fails. A probe that passes says nothing: that of a worker finds
   * its row at once. A client without a timeout cannot retry after one, so it passes here. Its hang is the subject of `vanish`.
   */
  async #awaitTimeout(probe: ProbeRun): Promise<void> {
    const { prober, server, database } = this.#parts;
    const { waitMs } = this.#holder;
    const hasClosed = async (): Promise<boolean> => (await database.viewGate()).waiting.length === 0;
    await prober.until(() => hasFailed(probe) || server.exit !== null || hasClosed(), waitMs);
    if (await hasClosed()) return;

    this.caveats.add(
      hasFailed(probe)
        ? 'a probe failed while the silent connection was still open; if a deadline of the request came before the timeout of the client, that retry is untested'
        : `the server still waited for a reply after ${exactDuration(waitMs)} of silence, so a retry after a longer timeout is untested`,
    );
  }

  /** A probe that passes is not enough, because a server may go on without its second store. */
  #awaitRecovery(): Promise<boolean> {
    const holder = this.#holder;
    return holder.probeUntil(({ kinds }, { exit }) => exit === 0 && kinds.length > 0, holder.waitMs);
  }

  async #takeSamples(): Promise<QuerySamples> {
    return (await this.#holder.takeSamples()) ?? noSamples;
  }

  async #hasMiscount(): Promise<boolean> {
    const growth = (await this.#counter?.findWrongGrowth()) ?? null;
    if (growth !== null) this.miscount = { ...growth, loss: this.#lastLoss };
    return growth !== null;
  }
}

function countProbeQueries(targets: readonly ReplyTarget[]): number {
  return targets.filter(({ role }) => role === 'probe').length;
}

function missQuery(way: Way): ScenarioStop {
  return new ScenarioStop('not-decided', `the proxy could not lose the reply to each query by ${way}`, {
    fix: 'choose a probe that causes the same queries each time, let the server wait for their replies, and turn off its pollers',
  });
}
