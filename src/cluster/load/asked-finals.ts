/** The final reads of nodes that run the user's program. replab cannot look into them, so it asks as a client does. */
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

export interface AskedFinalsOptions extends Omit<FinalsOptions, 'workload' | 'plan' | 'prefix'> {
  readonly workload: Pick<MessageWorkload, 'converges' | 'planFinalRead' | 'mayBeFinal'>;
  readonly plan: Pick<LoadPlan, 'settleMs' | 'withinMs' | 'region'>;
  /** The operations of the clients. */
  readonly done: readonly Operation[];
}

const pauseMs = 300;
/** On a slower link, a few hops and repeats may need all the quiet time. */
const slowHopMs = quietMs / 10;
/** A right node may refuse a request now and then. */
const refusals = { most: 5, pauseMs: 50 };
/** If the nodes need not agree, only so many keys are read. */
const mostKeys = 20;

export async function askFinalReads(options: AskedFinalsOptions): Promise<Finals> {
  const { cluster, workload, generator, plan, interrupted } = options;
  const snapshot = await cluster.freshSnapshot();
  const actors = cluster.spec.nodes.map((_, client) =>
    createMessageActor(cluster, snapshot, { client, plan }),
  );
  const keys = workload.converges ? generator.keys() : sampleKeys(generator.keys());
  const reads = keys.map((key) => workload.planFinalRead(key));
  const none = { isRepaired: false, logs: [], nodes: [], operations: [] };
  try {
    const isAgreed = !workload.converges || (await awaitAgreement(actors, reads, options));
    if (interrupted.aborted) return { ...none, doubt: 'the load was interrupted before its final reads' };
    const doubt = isAgreed ? null : explainEarlyEnd(snapshot, await cluster.freshSnapshot(), plan.settleMs);
    if (doubt !== null) return { ...none, doubt };
    const all = await Promise.all(actors.map((actor, i) => recordReads(actor, i, reads, options)));
    const nodes = cluster.spec.nodes.filter((_, i) => all[i]!.every(({ outcome }) => outcome === 'ok'));
    return { ...none, nodes, operations: all.flat(), doubt };
  } finally {
    for (const actor of actors) actor.close();
  }
}

/** Takes keys of every age, because only old keys show that a crash has lost data. */
function sampleKeys(keys: readonly string[]): readonly string[] {
  const stride = Math.ceil(keys.length / mostKeys);
  return keys.filter((_, i) => (keys.length - 1 - i) % stride === 0);
}

/** Null if the nodes have had their chance to agree. */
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
async function awaitAgreement(
  actors: readonly Actor[],
  reads: readonly PlannedMessage[],
  { workload, plan, done, interrupted }: AskedFinalsOptions,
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
  for (let before: string | null = null; !interrupted.aborted; await wait(pauseMs)) {
    const texts = (await Promise.all(actors.map(readAll))).map((values) => values && formatValue(values));
    const agreed = new Set(texts).size === 1 ? texts[0]! : null;
    if (performance.now() >= endMs || (agreed !== null && agreed === before)) return agreed !== null;
    before = agreed;
  }
  return false;
}

/** After a node's first failure its other keys stay unread, because each could take the whole time limit. */
async function recordReads(
  actor: Actor,
  index: number,
  reads: readonly PlannedMessage[],
  { cluster, history, process }: AskedFinalsOptions,
): Promise<readonly Operation[]> {
  const node = cluster.spec.nodes[index]!;
  const operations: Operation[] = [];
  for (const { call, ...read } of reads) {
    const begun = history.begin({ ...read, process: process + index, session: `final ${node}`, final: true });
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
      if (error.code !== 'program-refused' || tries > refusals.most) return null;
    }
    await wait(refusals.pauseMs);
  }
}
