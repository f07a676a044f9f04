/** The two summaries of the page: the state of the cluster at one moment, and the outcome of a whole story. */
import { connectivityOf } from '../../../faults/connectivity.ts';
import { count, joinWithAnd } from '../../../lib/text.ts';
import { findCommonValues, listDown, listLeaders, listRunning } from './frame-facts.ts';
import { findFrame, type Frame, type Recording } from './recording.ts';
import { quoteValues } from './reply.ts';
import { countQuorum, type Setup } from './setup.ts';

/** The line above the drawing: `2 leaders: n1 and n2. The network is partitioned. The replicas differ.` */
export function describeCluster(setup: Setup, frame: Frame): string {
  const sentences = [describeRoles(setup, frame)];
  const down = listDown(frame);
  if (down.length > 0) sentences.push(`${joinWithAnd(down)} ${down.length === 1 ? 'is' : 'are'} down.`);
  if (connectivityOf(frame.snapshot).groups.length > 1) sentences.push('The network is partitioned.');
  if (listRunning(frame).length > 1 && findCommonValues(frame) === null)
    sentences.push('The replicas differ.');
  return sentences.join(' ');
}

function describeRoles(setup: Setup, frame: Frame): string {
  if (setup.mode === 'leaderless')
    return `Leaderless, with n = ${setup.nodes}, w = ${countQuorum(setup, 'w')} and r = ${countQuorum(setup, 'r')}.`;
  if (setup.mode === 'multi-leader') return 'Each node is a leader.';
  const leaders = listLeaders(frame).toSorted();
  if (leaders.length === 0) return 'There is no leader.';
  if (leaders.length === 1) return `${leaders[0]} is the leader.`;
  return `${leaders.length} leaders: ${joinWithAnd(leaders)}.`;
}

/**
 * What the clients have got out of a story. With a synchronous follower, the example of the lost write gives:
 *
 *     No acknowledged write was lost. "lamp" was never acknowledged. No read was stale. All nodes have "book".
 *
 * A variation that adds commands is about these, so it reports only the requests from `firstStep` on, and each lost write.
 */
export function describeOutcome(recording: Recording, firstStep = 0): string {
  const end = recording.frames.at(-1)!;
  const common = (listDown(end).length === 0 ? findCommonValues(end) : null) ?? [];
  const sentences = [
    ...describeWrites(recording, firstStep, common),
    ...describeReads(recording, firstStep),
    ...(common.length === 0 ? [] : [`All nodes have ${quoteValues(common)}`]),
  ];
  return sentences.map((sentence) => `${sentence}.`).join(' ');
}

/** `common`: the values that all nodes have in the end. */
function describeWrites(
  { steps, frames }: Recording,
  firstStep: number,
  common: readonly string[],
): readonly string[] {
  const end = frames.at(-1)!;
  const writes = steps.flatMap(({ command, reply }, index) =>
    command.kind === 'put' ? { index, value: command.value!, isAcknowledged: reply?.type === 'ok' } : [],
  );
  const lost = writes
    .filter(({ index }) => end.verdicts.get(index)?.mark === 'LOST')
    .map(({ value }) => value);
  const reported = writes.filter(({ index }) => index >= firstStep);
  if (reported.length + lost.length === 0) return [];

  const noLoss = `No acknowledged write ${hasConverged(end) ? 'was lost' : 'is lost so far'}`;
  const sentences = [lost.length === 0 ? noLoss : `The acknowledged ${quoteValues(lost)} ${toBe(lost)} lost`];

  // A value that one node has refused may have been written at another one.
  const acknowledged = new Set(writes.filter((write) => write.isAcknowledged).map(({ value }) => value));
  const failed = [...new Set(reported.map(({ value }) => value)).difference(acknowledged)];
  if (failed.length === 0) return sentences;
  const tookEffect = failed.every((value) => common.includes(value));
  const sequel = tookEffect ? ', but took effect later' : '';
  return [...sentences, `${quoteValues(failed)} ${toBe(failed)} never acknowledged${sequel}`];
}

/** All nodes have the same writes, so no later failover or conflict can discard one. */
function hasConverged({ data }: Frame): boolean {
  const logs = Object.values(data).map(({ log }) => log.map(({ at }) => at).toSorted());
  return new Set(logs.map((positions) => positions.join())).size === 1;
}

function describeReads(recording: Recording, firstStep: number): readonly string[] {
  const reads = [...recording.steps.entries()].filter(
    ([i, { command }]) => i >= firstStep && command.kind === 'get',
  );
  // A read loses its mark if the write that it missed is lost later, but its client has got old data all the same.
  const stale = reads.filter(
    ([i, { reply }]) => reply !== null && findFrame(recording, reply.atMs).verdicts.get(i)?.mark === 'STALE',
  );
  const refused = reads.filter(([, { reply }]) => reply?.type !== 'ok');

  const sentences: string[] = [];
  if (stale.length > 0) sentences.push(`${count(stale.length, 'read')} ${toBe(stale)} stale`);
  else if (reads.length > 0) sentences.push('No read was stale');
  if (refused.length > 0) sentences.push(`${count(refused.length, 'read')} ${toBe(refused)} refused`);
  return sentences;
}

function toBe(subjects: readonly unknown[]): string {
  return subjects.length === 1 ? 'was' : 'were';
}
