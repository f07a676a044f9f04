/**
 * The effect of a step on the cluster, as a clause such as `n2 and n3 catch up`. It comes from a comparison of the frames
 * before and after the step. A step can have several effects, and the caption names the first of `effects` that applies.
 */
import { joinWithAnd } from '../../lib/text.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { LogCell } from './disks.ts';
import { listBlocked, listLeaders, listOrphans, listRunning } from './frame-facts.ts';
import { quoteValues } from './reply.ts';
import { countQuorum, readSetting } from './setup.ts';
import { findSubject, listUpdated, type StepView } from './step-view.ts';

/** Null: the step does not have this effect. */
type Effect = (view: StepView) => string | null;

/** The most important first. */
const effects: readonly Effect[] = [
  describeConflict,
  describeLostWrites,
  describeElection,
  describeStepDown,
  describeSplitBrain,
  describeSiblings,
  describeMissingReplicas,
  describeMissingLeader,
  describeCatchUp,
  describeMissedWrite,
];

export function describeEffect(view: StepView): string | null {
  for (const describe of effects) {
    const clause = describe(view);
    if (clause !== null) return clause;
  }
  return null;
}

/** "it" for the node with which the sentence has begun, as in `n1 restarts, and it discards "lamp"`. */
function nameNodes(view: StepView, nodes: readonly NodeId[]): string {
  return nodes.length === 1 && nodes[0] === findSubject(view) ? 'it' : joinWithAnd(nodes);
}

/** The values of the writes that have got this mark during the step. */
function listMarked({ recording, before, after }: StepView, mark: 'LOST' | 'CONFLICT'): readonly string[] {
  const isNew = (step: number): boolean =>
    after.verdicts.get(step)?.mark === mark && before.verdicts.get(step)?.mark !== mark;
  return recording.calls.flatMap(({ step, command }) => (isNew(step) ? (command.value ?? []) : []));
}

export function describeConflict(view: StepView): string | null {
  const { setup, after } = view;
  const lost = listMarked(view, 'LOST');
  if (setup.mode !== 'multi-leader' || lost.length + listMarked(view, 'CONFLICT').length === 0) return null;

  // The node that has received the most writes knows the most about the conflict.
  const updated = listUpdated(view).map((id) => after.data[id]!);
  const { values, log } = updated.toSorted((a, b) => b.log.length - a.log.length)[0]!;
  const rule = readSetting(setup, 'conflict');
  if (rule === 'merge') return `the concurrent writes are merged into ${quoteValues(values)}`;
  if (rule === 'record')
    return `the concurrent writes ${quoteValues(values)} are kept for the client to merge`;

  const formatCell = ({ value, mark }: LogCell): string => `"${value}" (${mark})`;
  const winner = log.findLast(({ value, isLoser }) => value === values[0] && isLoser !== true)!;
  const losers = log.filter(({ value, isLoser }) => isLoser === true && lost.includes(value!));
  if (losers.length === 0) return `the latest timestamp wins: ${formatCell(winner)}`;
  const fate = losers.length === 1 ? 'which is lost' : 'which are lost';
  return `the later timestamp wins: ${formatCell(winner)} beats ${joinWithAnd(losers.map(formatCell))}, ${fate}`;
}

function describeLostWrites(view: StepView): string | null {
  const lost = listMarked(view, 'LOST');
  const leader = view.step.events.findLast(({ name }) => name === 'promoted')?.node;
  if (lost.length === 0) return null;
  const [verb, pronoun] = lost.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const loss = `the acknowledged ${quoteValues(lost)} ${verb} lost: ${leader ?? 'the new leader'} never got ${pronoun}`;
  const election = describeElection(view);
  return election === null ? loss : `${election}, so ${loss}`;
}

export function describeElection({ setup, step, after }: StepView): string | null {
  const winner = step.events.findLast(({ name }) => name === 'failover-chosen')?.node;
  if (winner === undefined) return null;
  if (readSetting(setup, 'failover') === 'quorum') return `after a timeout a majority elects ${winner}`;
  const isSplit = listLeaders(after).length > 1;
  return `after a timeout ${winner} takes over without a vote${isSplit ? ': a split brain' : ''}`;
}

/** A node gives up writes that the leader lacks, or an old leader learns of the new one. */
function describeStepDown(view: StepView): string | null {
  const { setup, step, before, after } = view;
  const [leader] = listLeaders(after);
  if (setup.mode !== 'single-leader' || leader === undefined) return null;

  for (const id of listRunning(after)) {
    const kept = after.data[id]!.log.map(({ at }) => at);
    const discarded = before.data[id]!.log.flatMap(({ at, value }) =>
      kept.includes(at) ? [] : (value ?? []),
    );
    if (discarded.length > 0)
      return `${nameNodes(view, [id])} discards ${quoteValues(discarded)}, which the leader lacks`;
  }
  const old = step.events.find(
    ({ name, node }) => name === 'stepped-down' && !listLeaders(after).includes(node),
  );
  if (old === undefined) return null;
  if (old.node === findSubject(view)) return `it steps down for the new leader ${leader}`;
  return `the old leader ${old.node} steps down`;
}

function describeSplitBrain(view: StepView): string | null {
  const { setup, step, before, after } = view;
  const [, ...older] = listLeaders(after);
  if (setup.mode !== 'single-leader' || older.length === 0) return null;
  const names = nameNodes(view, older);
  if (step.events.some(({ name }) => name === 'split-brain-seen'))
    return `the split brain stays: without fencing, nothing stops ${names}`;
  const isNew = listLeaders(before).length <= older.length;
  return isNew
    ? `${names} still ${older.length === 1 ? 'acts' : 'act'} as a leader too: a split brain`
    : null;
}

function describeSiblings({ setup, before, after }: StepView): string | null {
  if (setup.mode !== 'leaderless') return null;
  const node = listRunning(after).find(
    (id) => after.data[id]!.values.length > Math.max(1, before.data[id]!.values.length),
  );
  if (node === undefined) return null;
  return `${quoteValues(after.data[node]!.values)} are kept as siblings, because no write knew the other`;
}

function describeMissingLeader({ setup, before, after, isInterrupted }: StepView): string | null {
  if (setup.mode !== 'single-leader' || listOrphans(after).length === 0) return null;
  const failover = readSetting(setup, 'failover');
  const isNew = listOrphans(before).length === 0 || listLeaders(before).length > listLeaders(after).length;
  if (failover === 'manual')
    return `${isNew ? 'no follower takes over' : 'the followers still have no leader'}: failover is manual`;
  const hasElections = failover === 'quorum' && readSetting(setup, 'election-timeout') !== '1h';
  return hasElections && !isInterrupted ? 'no node gets the majority that a new leader needs' : null;
}

/** The step has left a node with too few replicas for its writes or reads. */
function describeMissingReplicas(view: StepView): string | null {
  const { setup, before, after } = view;
  const blocked = listBlocked(setup, after);
  if (blocked.every((id) => listBlocked(setup, before).includes(id))) return null;
  if (setup.mode !== 'leaderless') return 'writes must now wait for followers';
  const [w, r] = [countQuorum(setup, 'w'), countQuorum(setup, 'r')];
  return `${nameNodes(view, blocked)} cannot reach ${w >= r ? `w = ${w}` : `r = ${r}`} replicas`;
}

function describeCatchUp(view: StepView): string | null {
  const nodes = listUpdated(view);
  if (nodes.length === 0) return null;
  return `${nameNodes(view, nodes)} ${nodes.length === 1 ? 'gets the writes that it' : 'get the writes that they'} lacked`;
}

/** Without a leader and its log, a node that comes back does not catch up by itself. */
function describeMissedWrite({ setup, step: { command }, after }: StepView): string | null {
  if (setup.mode !== 'leaderless' || command.kind !== 'start') return null;
  const own = after.data[command.node]!.values;
  const differs = listRunning(after).some((id) =>
    after.data[id]!.values.some((value) => !own.includes(value)),
  );
  return differs ? `it still has ${quoteValues(own)}: there is no log from which to catch up` : null;
}
