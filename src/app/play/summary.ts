/** The two summaries of the page: the state of the cluster at one moment, and the outcome of a whole story. */
import { connectivityOf } from '../../faults/connectivity.ts';
import { count, joinWithAnd } from '../../lib/text.ts';
import { findCommonValues, listDown, listLeaders, listRunning } from './frame-facts.ts';
import type { Frame, Recording } from './recording.ts';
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
 *     No acknowledged write was lost, and "lamp" was never acknowledged. No read was stale. All nodes have "book".
 *
 * The steps before `firstStep` are known to the visitor already, so of these only a lost write counts.
 */
export function describeOutcome(recording: Recording, firstStep = 0): string {
  const end = recording.frames.at(-1)!;
  const common = listDown(end).length === 0 ? findCommonValues(end) : null;
  const sentences = [
    describeWrites(recording, firstStep),
    describeReads(recording, firstStep),
    common === null ? null : `All nodes have ${quoteValues(common)}.`,
  ];
  return sentences.filter((sentence) => sentence !== null).join(' ');
}

function describeWrites({ steps, frames }: Recording, firstStep: number): string | null {
  const lost: string[] = [];
  const failed: string[] = [];
  let hasWritten = false;
  for (const [i, { command, reply }] of steps.entries()) {
    if (command.kind !== 'put') continue;
    if (frames.at(-1)!.verdicts.get(i)?.mark === 'LOST') lost.push(command.value!);
    if (i < firstStep) continue;
    hasWritten = true;
    if (reply?.type !== 'ok') failed.push(command.value!);
  }
  if (!hasWritten && lost.length === 0) return null;

  const withVerb = (values: readonly string[]): string =>
    `${quoteValues(values)} ${values.length === 1 ? 'was' : 'were'}`;
  const noLoss = `No acknowledged write ${hasConverged(frames.at(-1)!) ? 'was lost' : 'is lost so far'}`;
  const loss = lost.length === 0 ? noLoss : `The acknowledged ${withVerb(lost)} lost`;
  return failed.length === 0 ? `${loss}.` : `${loss}, and ${withVerb(failed)} never acknowledged.`;
}

/** All nodes have the same writes, so no later failover or conflict can discard one. */
function hasConverged({ data }: Frame): boolean {
  const logs = Object.values(data).map(({ log }) => log.map(({ at }) => at).toSorted());
  return new Set(logs.map((positions) => positions.join())).size === 1;
}

function describeReads({ steps, frames }: Recording, firstStep: number): string | null {
  const reads = [...steps.entries()].filter(([i, { command }]) => i >= firstStep && command.kind === 'get');
  if (reads.length === 0) return null;
  const stale = reads.filter(([i]) => frames.at(-1)!.verdicts.get(i)?.mark === 'STALE').length;
  const refused = reads.filter(([, { reply }]) => reply?.type !== 'ok').length;

  const withVerb = (number: number): string => `${count(number, 'read')} ${number === 1 ? 'was' : 'were'}`;
  const staleness = stale === 0 ? 'No read was stale' : `${withVerb(stale)} stale`;
  return refused === 0 ? `${staleness}.` : `${staleness}, and ${withVerb(refused)} refused.`;
}
