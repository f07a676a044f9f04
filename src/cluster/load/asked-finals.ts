/** The final reads of nodes that run the user's program. replab cannot look into them, so it asks as a client does. */
import { setTimeout as wait } from 'node:timers/promises';
import { formatDuration } from '../../lib/duration.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { formatValue, type Value } from '../../verify/history/value.ts';
import type { MessageWorkload, PlannedMessage } from '../../verify/workloads/messages/message-workload.ts';
import { ReplabError } from '../control/errors/errors.ts';
import type { LoadPlan } from '../control/load-plan.ts';
import type { Actor } from './actor.ts';
import type { Finals, FinalsOptions } from './finals.ts';
import { createMessageActor } from './message-actor.ts';
import { connectivityOf } from '../../faults/connectivity.ts';

export interface AskedFinalsOptions extends Omit<FinalsOptions, 'workload' | 'plan' | 'prefix'> {
  readonly workload: Pick<MessageWorkload, 'converges' | 'planFinalRead' | 'mayBeFinal'>;
  readonly plan: Pick<LoadPlan, 'settleMs' | 'withinMs' | 'region'>;
  /** The operations of the clients. */
  readonly done: readonly Operation[];
}

/** As in Maelstrom: nodes that still differ after so much quiet have not converged. */
export const quietMs = 10_000;
const pauseMs = 300;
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
    const doubt = isAgreed ? null : explainEarlyEnd([snapshot, await cluster.freshSnapshot()], plan.settleMs);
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
function explainEarlyEnd(snapshots: readonly Snapshot[], settleMs: number): string | null {
  if (snapshots.some(hindersAgreement))
    return 'the nodes do not agree, and a fault or a node that does not run may be the reason';
  return settleMs >= quietMs
    ? null
    : `the nodes did not agree on all acknowledged writes within ${formatDuration(settleMs)}; with \`--settle ${formatDuration(quietMs)}\`, a difference counts as final`;
}

/** On a link that is slower than a tenth of the quiet time, a few hops and repeats may need all of it. */
function hindersAgreement(snapshot: Snapshot): boolean {
  const { nodes, links } = snapshot;
  const { shapeOf } = connectivityOf(snapshot);
  return (
    nodes.some(({ state }) => state !== 'running') ||
    links.some(
      ({ from, to, state, delayMs }) =>
        state === 'held' ||
        state === 'reset' ||
        delayMs > quietMs / 10 ||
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
      const result = await actor.call(call).catch(ignoreRefusal);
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
    const result = await actor.call(call).catch(ignoreRefusal);
    operations.push(
      result === null ? begun.ended('fail', node, null) : begun.ended('ok', node, result.answer),
    );
    if (result === null) break;
  }
  return operations;
}

function ignoreRefusal(error: unknown): null {
  if (error instanceof ReplabError && error.code !== 'internal') return null;
  throw error;
}
