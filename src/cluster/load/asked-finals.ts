/**
 * The final reads of a load on nodes that run the user's own program. A load ends by reading its keys at every node, so that
 * checkers can find lost writes. replab cannot look into such nodes, so it asks them as a client does.
 *
 * If the workload must converge, it first polls until all nodes show the same values twice in a row. A difference that remains
 * is the program's fault only after `quietMs` (10 s) without a fault. Otherwise the result has a `doubt`, and no final reads.
 */
import { setTimeout as wait } from 'node:timers/promises';
import { connectivityOf } from '../../faults/connectivity.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { CustomReplicaReport } from '../../replication/custom/observer.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { formatValue, type Value } from '../../verify/history/value.ts';
import {
  quietMs,
  type MessageWorkload,
  type PlannedMessage,
} from '../../verify/workloads/messages/message-workload.ts';
import { ReplabError } from '../control/errors/errors.ts';
import type { LoadPlan } from '../control/load-plan.ts';
import type { Actor, CallResult } from './actor.ts';
import type { Finals, FinalsOptions } from './finals.ts';
import { createMessageActor } from './message-actor.ts';

interface AskedLoad extends Pick<FinalsOptions, 'cluster' | 'generator'> {
  readonly workload: Pick<MessageWorkload, 'converges' | 'planFinalRead' | 'mayBeFinal'>;
  readonly plan: Pick<LoadPlan, 'settleMs' | 'withinMs' | 'region'>;
}

/** What the final reads need from the load, once its clients have ended. */
export interface Ending extends Pick<FinalsOptions, 'history' | 'process' | 'interrupted'> {
  /** The operations of the clients. */
  readonly done: readonly Operation[];
}

const pauseMs = 300;
/** If a message takes longer than this, a few hops and retries may use up the time that the nodes have to agree. */
const slowHopMs = quietMs / 10;
/** A correct node may refuse a request now and then. */
const refusals = { max: 5, pauseMs: 50 };
/** If the nodes need not agree, only so many keys are read. */
const maxKeys = 20;

export class FinalAsker {
  readonly #load: AskedLoad;
  /** Set if the nodes have not agreed in time. `doubt` is a reason why the program may not be to blame. */
  #difference: { readonly doubt: string | null } | null = null;

  constructor(load: AskedLoad) {
    this.#load = load;
  }

  /** Polls for up to `--settle`, until all nodes show the same values. After a `false`, it does not wait again. */
  async awaitAgreement(ending: Pick<Ending, 'interrupted' | 'done'>): Promise<boolean> {
    const { cluster, workload, plan } = this.#load;
    if (this.#difference !== null) return false;
    if (!workload.converges) return true;

    const first = await cluster.freshSnapshot();
    if (await this.#ask((actors, reads) => pollAgreement(actors, reads, { ...this.#load, ...ending })))
      return true;
    this.#difference = { doubt: explainEarlyEnd(first, await cluster.freshSnapshot(), plan.settleMs) };
    return false;
  }

  async readFinals(ending: Ending): Promise<Finals> {
    const { nodes } = this.#load.cluster.spec;
    await this.awaitAgreement(ending);
    const doubt = ending.interrupted.aborted
      ? 'the load was interrupted before its final reads'
      : (this.#difference?.doubt ?? null);
    const none = {
      isRepaired: false,
      isComplete: false,
      converged: null,
      logs: [],
      nodes: [],
      operations: [],
      doubt,
    };
    if (doubt !== null) return none;

    const readsByNode = await this.#ask((actors, reads) =>
      Promise.all(
        actors.map((actor, i) =>
          recordReads(actor, nodes[i]!, reads, { ...ending, process: ending.process + i }),
        ),
      ),
    );
    const served = nodes.filter((_, i) => readsByNode[i]!.every(({ outcome }) => outcome === 'ok'));
    const isComplete = served.length === nodes.length && this.#load.workload.converges;
    return { ...none, isComplete, nodes: served, operations: readsByNode.flat() };
  }

  /** Calls `use` with one client for each node and with the reads to make, and then closes the clients. */
  async #ask<T>(use: (actors: readonly Actor[], reads: readonly PlannedMessage[]) => Promise<T>): Promise<T> {
    const { cluster, workload, generator, plan } = this.#load;
    const snapshot = await cluster.freshSnapshot();
    const actors = cluster.spec.nodes.map((_, client) =>
      createMessageActor(cluster, snapshot, { client, plan }),
    );
    const keys = workload.converges ? generator.keys() : sampleKeys(generator.keys());
    try {
      return await use(
        actors,
        keys.map((key) => workload.planFinalRead(key)),
      );
    } finally {
      for (const actor of actors) actor.close();
    }
  }
}

/** Takes keys of every age, because only old keys show that a crash has lost data. */
function sampleKeys(keys: readonly string[]): readonly string[] {
  const stride = Math.ceil(keys.length / maxKeys);
  return keys.filter((_, i) => (keys.length - 1 - i) % stride === 0);
}

/** Why the disagreement may not be the program's fault. Null if the nodes have had enough undisturbed time. */
function explainEarlyEnd(first: Snapshot, last: Snapshot, settleMs: number): string | null {
  if ([first, last].some(hindersAgreement))
    return 'the nodes do not agree, and a fault, a slow link or a node that does not run may be the reason';
  const hopMs = Math.max(...last.nodes.map((node) => (node as Partial<CustomReplicaReport>).hopMs ?? 0));
  if (hopMs > slowHopMs)
    return `the nodes do not agree yet, but a message now takes ${formatDuration(hopMs)}: they send more than this machine can pass on and read`;
  return settleMs >= quietMs
    ? null
    : `the nodes did not agree on all acknowledged writes within ${formatDuration(settleMs)}; with \`--settle ${formatDuration(quietMs)}\`, a difference counts as final`;
}

function hindersAgreement(snapshot: Snapshot): boolean {
  const { nodes, links } = snapshot;
  const { shapeOf } = connectivityOf(snapshot);
  return (
    nodes.some(({ state }) => state !== 'running') ||
    links.some(
      ({ from, to, state, delayMs }) =>
        state === 'held' ||
        state === 'reset' ||
        delayMs > slowHopMs ||
        shapeOf(from, to).some(({ loss, bytesPerSecond }) => loss > 0 || bytesPerSecond !== null),
    )
  );
}

/** A write whose client has given up may still arrive, so the nodes must show the same values twice in a row. */
async function pollAgreement(
  actors: readonly Actor[],
  reads: readonly PlannedMessage[],
  { workload, plan, done, interrupted }: AskedLoad & Pick<Ending, 'interrupted' | 'done'>,
): Promise<boolean> {
  const endMs = performance.now() + plan.settleMs;
  const readAll = async (actor: Actor): Promise<readonly Value[] | null> => {
    const values: Value[] = [];
    for (const { call } of reads) {
      const result = await askPatiently(actor, call);
      if (result === null) return null;
      values.push(result.answer);
    }
    return values.every((value) => workload.mayBeFinal?.(value, done) ?? true) ? values : null;
  };

  let previous: string | null = null;
  while (!interrupted.aborted) {
    const texts = (await Promise.all(actors.map(readAll))).map((values) => values && formatValue(values));
    const agreed = new Set(texts).size === 1 ? texts[0]! : null;
    if (performance.now() >= endMs) return agreed !== null;
    if (agreed !== null && agreed === previous) return true;
    previous = agreed;
    await wait(pauseMs);
  }
  return false;
}

/** After a node's first failure its other keys stay unread, because each could take the whole time limit. */
async function recordReads(
  actor: Actor,
  node: string,
  reads: readonly PlannedMessage[],
  { history, process }: Ending,
): Promise<readonly Operation[]> {
  const operations: Operation[] = [];
  for (const { call, ...read } of reads) {
    const begun = history.begin({ ...read, process, session: `final ${node}`, final: true });
    const result = await askPatiently(actor, call);
    operations.push(
      result === null ? begun.ended('fail', node, null) : begun.ended('ok', node, result.answer),
    );
    if (result === null) break;
  }
  return operations;
}

/** Null if the node does not serve this read. */
async function askPatiently(actor: Actor, call: PlannedMessage['call']): Promise<CallResult | null> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await actor.call(call);
    } catch (error) {
      if (!(error instanceof ReplabError) || error.code === 'internal') throw error;
      if (error.code !== 'program-refused' || tries > refusals.max) return null;
    }
    await wait(refusals.pauseMs);
  }
}
