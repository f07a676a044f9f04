/** Runs the load and the faults of a challenge on a cluster of the program. */
import { setTimeout as wait } from 'node:timers/promises';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { LoadPlan } from '../../../cluster/control/load-plan.ts';
import { runAnnounced, type LoadDocument } from '../../../cluster/load/announced.ts';
import type { Recorded } from '../../../cluster/load/report.ts';
import type { RunningLoad } from '../../../cluster/load/clients.ts';
import type { LoadRunOptions } from '../../../cluster/load/run.ts';
import { readEvent } from '../../../model/event.ts';
import type { CustomReplicaReport } from '../../../replication/custom/observer.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Challenge } from '../../../verify/challenges/challenge.ts';
import type { FaultTime } from '../../../verify/challenges/demand.ts';
import { listHitNodes, type PlannedFault } from '../../../verify/challenges/nemesis.ts';
import { isChange } from '../../../verify/challenges/progress.ts';
import type { History } from '../../../verify/history/operation.ts';
import { planRead } from '../../../verify/workloads/messages/keys.ts';
import { quietMs } from '../../../verify/workloads/messages/message-workload.ts';
import { wasAnswered } from './answers.ts';
import type { ChallengeHost } from './host.ts';
import { ScenarioRunner, type ScenarioEnding } from './scenario-runner.ts';

/** A crash, or a breach of the protocol. The clause begins with `it`. */
export interface Mistake {
  readonly node: NodeId;
  readonly clause: string;
  /** A sentence that follows the one with the clause. */
  readonly cause?: string;
}

export interface Played {
  readonly load: LoadDocument;
  readonly history: History;
  /** The operations within the time limit, and those that tested the nodes after the faults. */
  readonly timed: readonly Recorded[];
  readonly afterHeal: readonly Recorded[];
  readonly faults: readonly FaultTime[];
  /** The scenarios that have begun, their operations and faults, and how they ended. */
  readonly scenarios: readonly string[];
  readonly scripted: readonly Recorded[];
  readonly scriptedFaults: readonly FaultTime[];
  readonly scenarioEnding: ScenarioEnding;
  /** The end of the scenarios, on the clock of the history. The times of the planned faults count from here. */
  readonly beganMs: number;
  /** The first mistake of the program. It ends the run. */
  readonly mistake: Mistake | null;
  /** The first command of a fault that failed, with its error. */
  readonly faultError: string | null;
  /** The messages that nodes sent to nodes and services; null if a program has ended, which takes its count along. */
  readonly messages: number | null;
  readonly serviceRequests: number;
}

interface ErrorDocument {
  readonly error: Pick<ReplabError, 'code'> & { readonly facts: Readonly<Record<string, unknown>> };
}

/** The pause between two rounds of requests after the faults. */
const roundMs = 100;
/** All other faults end by `heal`. */
const undoCommands: Partial<Record<string, string>> = { kill: 'start', pause: 'resume' };

export function findMistakeIn({ code, facts }: ReplabError): Mistake | null {
  const isMistake = code === 'program-mistake' || code === 'program-broke';
  return isMistake ? { node: String(facts.node), clause: String(facts.detail) } : null;
}

/** One run. It ends early at the first mistake of the program, at a failed scenario, or if the user interrupts. */
export class Play {
  readonly #host: ChallengeHost;
  readonly #cluster: ClusterConnection;
  readonly #challenge: Challenge;
  readonly #ended = new AbortController();
  readonly #signal: AbortSignal;
  readonly #timed: Recorded[] = [];
  readonly #afterHeal: Recorded[] = [];
  readonly #faults: FaultTime[] = [];
  readonly #scripted: Recorded[] = [];
  readonly #scriptedFaults: FaultTime[] = [];
  #mistake: Mistake | null = null;
  #faultError: string | null = null;

  constructor(host: ChallengeHost, cluster: ClusterConnection, challenge: Challenge) {
    [this.#host, this.#cluster, this.#challenge] = [host, cluster, challenge];
    this.#signal = AbortSignal.any([host.signal, this.#ended.signal]);
  }

  async run(planned: readonly PlannedFault[]): Promise<Played> {
    const { network, forMs, scenarios, workload } = this.#challenge;
    const { nodes } = this.#cluster.spec;
    this.#followEvents();
    const runner = scenarios.length === 0 ? null : new ScenarioRunner(this.#challenge, this.#host.seed);
    let scenarioEnding: ScenarioEnding = {};
    let beganMs = 0;
    let history: History | undefined;
    let faulting: Promise<unknown> = Promise.resolve();
    const hooks: Omit<LoadRunOptions, 'id' | 'startTMs' | 'interrupted'> = {
      signal: this.#signal,
      generator: runner?.generator,
      beforeClients: async (load) => {
        if (runner !== null) scenarioEnding = await this.#runScenarios(runner, load);
        beganMs = load.nowMs();
        if (scenarioEnding.broken !== undefined) return false;
        faulting = this.#runFaults(
          planned.map((fault) => ({ ...fault, atMs: beganMs + fault.atMs })),
          load,
        );
        return true;
      },
      onDone: (recorded, atMs) => {
        this.#note(this.#timed, recorded);
        this.#host.progress(
          `seed ${this.#host.seed}: ${Math.floor((atMs - beganMs) / 1000)} of ${forMs / 1000} s`,
        );
      },
      afterClients: async (load) => {
        await faulting;
        if (scenarioEnding.broken !== undefined) return;
        this.#host.progress('waiting until the nodes serve and agree');
        // The wait for agreement is not in the history, and a read repair in it could hide what the last fault has lost.
        if (runner !== null && workload.converges && workload.claims.includes('linearizable'))
          await this.#readKeys(runner.generator.keys(), load);
        // A further write could show a node what it has missed, and so hide that it never asks.
        if (!(await load.awaitAgreement())) return;
        await this.#testRecovery(load);
      },
      onHistory: (whole) => (history = whole),
    };
    try {
      if (network !== null) await this.#invoke(`link ${nodes.join()}:${nodes.join()} ${network}`);
      const { document: load } = await runAnnounced(this.#cluster, this.#planLoad(), hooks);
      this.#host.signal.throwIfAborted();
      const views = (await this.#cluster.freshSnapshot()).nodes as readonly Partial<CustomReplicaReport>[];
      const counts = views.flatMap(({ sent }) => sent ?? []);
      const messages = counts.length < views.length ? null : counts.reduce((sum, sent) => sum + sent, 0);
      const [timed, afterHeal, faults] = [this.#timed, this.#afterHeal, this.#faults];
      return {
        load,
        history: history!,
        timed,
        afterHeal,
        faults,
        scenarios: runner?.begun ?? [],
        scripted: this.#scripted,
        scriptedFaults: this.#scriptedFaults,
        scenarioEnding,
        beganMs,
        messages,
        serviceRequests: views.reduce((sum, { sentToServices }) => sum + (sentToServices ?? 0), 0),
        mistake: this.#mistake,
        faultError: this.#faultError,
      };
    } finally {
      this.#ended.abort();
    }
  }

  #planLoad(): LoadPlan {
    const { workload, clients, ratePerS, forMs, keys, withinMs, topology } = this.#challenge;
    const { seed } = this.#host;
    const unused = {
      pipeline: 1,
      ops: null,
      read: 'nearest',
      region: null,
      guarantee: '',
      waitMs: 0,
      min: 0,
    };
    const chosen = { clients, ratePerS, forMs, keys, withinMs, seed, ...(topology && { topology }) };
    return {
      ...unused,
      ...chosen,
      workload: workload.name,
      reads: workload.reads,
      asPrefix: 'u',
      settleMs: quietMs,
    };
  }

  #followEvents(): void {
    const onItem = (item: Parameters<typeof readEvent>[0]): void => {
      const event = readEvent(item);
      if (event.name === 'exited' || event.name === 'program-mistake')
        this.#fail({ node: event.node!, clause: event.fields.reason ?? 'it ended' });
    };
    // The load reports the end of the cluster.
    this.#cluster
      .request('events', { after: 0, follow: true }, { signal: this.#signal, onItem })
      .catch(() => {});
  }

  #fail(mistake: Mistake | null): void {
    if (mistake === null) return;
    this.#mistake ??= mistake;
    this.#ended.abort();
  }

  #note(list: Recorded[], recorded: Recorded): void {
    list.push(recorded);
    if (recorded.error !== undefined) this.#fail(findMistakeIn(recorded.error));
  }

  /** A start can take any time, so a fault waits for the end of those that the plan has ended before it. */
  async #runFaults(planned: readonly PlannedFault[], load: RunningLoad): Promise<void> {
    const runs: Promise<void>[] = [];
    for (const fault of planned) {
      const earlier = runs.filter((_, i) => planned[i]!.atMs + planned[i]!.forMs <= fault.atMs);
      runs.push(Promise.all(earlier).then(() => this.#runFault(fault, load)));
    }
    await Promise.all(runs);
  }

  async #runFault({ atMs, forMs, begin }: PlannedFault, { nowMs }: RunningLoad): Promise<void> {
    const waitUntil = (ms: number): Promise<boolean> =>
      wait(Math.max(0, ms - nowMs()), true, { signal: this.#signal }).catch(() => false);
    if (!(await waitUntil(atMs))) return;
    const document = await this.#invoke(begin);
    if (document === null) return;
    const fromMs = nowMs();
    if (!(await waitUntil(fromMs + forMs))) return;
    this.#faults.push({ line: begin, fromMs, toMs: nowMs() });
    // The fault ends by a command and not by `--for`, because the demands count on it until its recorded end.
    await this.#undo(begin, document.id);
  }

  async #undo(begin: string, id: string | undefined): Promise<void> {
    const undo = undoCommands[begin.split(' ')[0]!];
    await this.#invoke(undo === undefined ? `heal ${id}` : `${undo} ${listHitNodes(begin).join()}`);
  }

  #runScenarios(
    runner: ScenarioRunner,
    { runOnce, nowMs, awaitAgreement }: RunningLoad,
  ): Promise<ScenarioEnding> {
    this.#host.progress(`seed ${this.#host.seed}: running the scenarios`);
    return runner.run({
      signal: this.#signal,
      awaitAgreement,
      runOnce: async (client, planned) => {
        const recorded = await runOnce(client, planned);
        this.#note(this.#scripted, recorded);
        return recorded;
      },
      beginFault: async (line) => {
        const document = await this.#invoke(line);
        const fromMs = nowMs();
        return async () => {
          this.#scriptedFaults.push({ line, fromMs, toMs: nowMs() });
          if (document !== null && !this.#signal.aborted) await this.#undo(line, document.id);
        };
      },
    });
  }

  /** Null if the command has failed. A fault of the network has an `id`. */
  async #invoke(line: string): Promise<{ readonly id?: string } | null> {
    const words = [...line.split(' '), '-c', this.#cluster.name, '--timeout', '60s'];
    const { exit, error, document } = await this.#host.invoke(words, { unattended: true });
    if (exit === 0) return document ?? {};
    const { error: thrown }: Partial<ErrorDocument> = document ?? {};
    if (thrown?.code === 'program-broke')
      this.#fail({
        node: String(thrown.facts.node),
        clause: `when it started again, ${String(thrown.facts.detail)}`,
      });
    else this.#faultError ??= `\`${line}\` failed: ${error?.what ?? `exit ${exit}`}`;
    return null;
  }

  /** Reads each key at all nodes at once. It ends at a read that is not served, because each could take the whole timeout. */
  async #readKeys(keys: readonly string[], { runOnce }: RunningLoad): Promise<void> {
    const { nodes } = this.#cluster.spec;
    for (const key of keys) {
      const reads = await Promise.all(nodes.map((_, node) => runOnce(node, planRead(key, node))));
      for (const read of reads) this.#note(this.#afterHeal, read);
      if (this.#signal.aborted || reads.some(({ operation }) => operation.outcome !== 'ok')) return;
    }
  }

  /** One client of each node goes on until its node answers and some write has succeeded, or the time is up. */
  async #testRecovery({ runOnce, nowMs }: RunningLoad): Promise<void> {
    const { clients, nodes } = this.#challenge;
    const endMs = nowMs() + quietMs;
    const answering = new Set<NodeId | null>();
    let hasWritten = false;
    const test = async (client: number): Promise<void> => {
      while (!this.#signal.aborted && nowMs() < endMs) {
        const recorded = await runOnce(client);
        const { operation } = recorded;
        this.#note(this.#afterHeal, recorded);
        if (wasAnswered(recorded)) answering.add(operation.node);
        hasWritten ||= operation.outcome === 'ok' && isChange(operation);
        if (hasWritten && answering.has(operation.node)) return;
        await wait(roundMs);
      }
    };
    await Promise.all(Array.from({ length: Math.min(clients, nodes) }, (_, client) => test(client)));
  }
}
