/**
 * A server may go on without its second store, so a probe that passes says nothing about that store. The proxy has to see the
 * server use it: before the fault, and again in the same way afterwards. Otherwise a server that swallows the errors of its cache
 * would pass, although it never reconnects, or each of its invalidations gets READONLY.
 */
import type { TracedStatement } from '../../../model/commit.ts';
import type { TraceStep } from '../../../model/trace.ts';
import type { DrilledCluster } from './drilled-cluster.ts';
import { QueryHolder, type HolderParts } from './hold-queries.ts';
import { firstProbeMs } from './prober.ts';
import { ScenarioStop } from './verdicts.ts';

/** One probe may meet a timer of the server, or the only good connection of a pool. */
const probesInRow = 3;
/** A server may answer the probe before it sends its requests. */
const lateRequestMs = 300;

/** Listed among the commands if the log of the leader has moved. A demoted node accepts PUBLISH, but passes it to no other node. */
const leaderWrite = 'a write at the leader';

/** A second store is always one of replab's clusters. */
type UsageParts = HolderParts & { readonly cluster: DrilledCluster };

export class StoreUsage {
  /** The commands that the last check has not seen, such as `DEL orders:list`. */
  missing: readonly string[] = [];
  readonly #parts: UsageParts;
  /** The commands that each probe has caused before the fault. */
  #usual: readonly string[] = [];
  #hasSeenCommit = false;
  #hasSeenProbe = false;

  constructor(parts: UsageParts) {
    this.#parts = parts;
  }

  get writes(): boolean {
    return this.#usual.includes(leaderWrite);
  }

  get caveats(): readonly string[] {
    if (this.#hasSeenProbe)
      return ['the probe uses Redis itself, and its commands can hide that those of the server fail'];
    return this.#hasSeenCommit || this.writes
      ? []
      : ['the probe makes the server only read from Redis, so its writes are untested'];
  }

  /** Throws ScenarioStop unless each probe makes the server use the store. */
  async learn(): Promise<void> {
    for (let done = 0; done < probesInRow; done += 1) {
      const seen = await this.#probe();
      this.#usual = [...seen].filter((command) => done === 0 || this.#usual.includes(command));
    }
    if (this.#usual.length === 0)
      throw new ScenarioStop('not-decided', 'the server does not use Redis during each probe', {
        fix: 'let the server connect to REDIS_URL, and choose a probe that makes it read or write a key each time; without Redis, remove `with`',
      });
  }

  /** A fault would miss a server that avoids the store, and an irregular use would get the server a wrong blame. */
  async require(): Promise<void> {
    const { prober, server, withinMs } = this.#parts;
    if (!(await prober.until(() => server.exit !== null || this.isAsUsual(), withinMs)))
      throw new ScenarioStop('not-decided', `without a fault, probes no longer cause ${this.missing[0]}`, {
        fix: 'choose a probe that causes the same commands each time',
      });
  }

  /** Whether probes make the server use the store as it did before. */
  async isAsUsual(): Promise<boolean> {
    for (let done = 0; done < probesInRow; done += 1) {
      const seen = await this.#probe();
      this.missing = this.#usual.filter((command) => !seen.has(command));
      if (this.missing.length > 0) return false;
    }
    return true;
  }

  /** A worker beside the probe's path may be stuck on such a connection. But so may an idle one that a pool would replace. */
  async requireNoneReadOnly(withinMs: number): Promise<void> {
    const { cluster, prober, server } = this.#parts;
    const isClear = async (): Promise<boolean> =>
      server.exit !== null || (await cluster.viewGate()).readOnly === 0;
    if (!(await isClear()) && !(await prober.until(() => prober.round().then(isClear), withinMs)))
      throw new ScenarioStop(
        'not-decided',
        'probes pass, but the server keeps a connection that got READONLY',
        {
          fix: 'close each connection that gets a read-only error, also that of a worker',
        },
      );
  }

  /** Lists the commands during one probe. The trace also has those of the probe itself, so the gate has to see the server too. */
  async #probe(): Promise<ReadonlySet<string>> {
    const { cluster, prober, server } = this.#parts;
    await new QueryHolder(this.#parts, await cluster.listLiveNodes()).watch();
    const before = await cluster.readPosition();
    const steps = await cluster.trace(async () => {
      const probe = await prober.single(0);
      await prober.until(() => probe.exit !== null || server.exit !== null, firstProbeMs);
      await prober.wait(lateRequestMs);
    });
    const { kinds, fromProbes } = await cluster.viewGate();
    this.#hasSeenCommit ||= steps.some(({ type }) => type === 'commit');
    this.#hasSeenProbe ||= fromProbes > 0;
    if (kinds.length === 0) return new Set();
    const seen = new Set(steps.flatMap(listUses).flatMap(nameCommand));
    return (await cluster.readPosition())?.index === before?.index ? seen : seen.add(leaderWrite);
  }
}

/** A write counts only if it has succeeded. */
function listUses(step: TraceStep): readonly TracedStatement[] {
  if (step.type === 'commit') return step.commit.writes ?? [];
  return step.type === 'sent' && step.statement.kind === 'read' && step.statement.keys
    ? [step.statement]
    : [];
}

/** A name for each prefix of the key, the longest first, because its end may be random. A client may switch between EVAL and EVALSHA. */
function nameCommand({ verbs: [verb = ''], keys: [key = ''] = [] }: TracedStatement): readonly string[] {
  const command = verb.toUpperCase().replace('EVALSHA', 'EVAL');
  // `k12` keeps its letters, because it has no other prefix.
  const masked = /^[a-z]+\d+$/i.test(key)
    ? key.replace(/\d+/, '*')
    : key.slice(0, 100).replaceAll(/[a-z]*\d[a-z\d]*/gi, '*');
  const parts = masked.split(/(?<=[:_./-])/, 6);
  const prefixes = parts.map((_, at) => `${parts.slice(0, at).join('')}*`).toReversed();
  return [parts.join(''), ...prefixes].map((name) => `${command} ${name}`.trim());
}
