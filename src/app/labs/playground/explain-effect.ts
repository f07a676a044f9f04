/**
 * The effect of a step on the cluster, as a clause such as `n2 gets the writes that it lacked`. It comes from a comparison
 * of the frames before and after the step. A command can have several effects, and its caption names the first of `effects`
 * that applies. The caption of a write or a read is about its answer, and `explain-request.ts` picks its own effects.
 */
import { joinWithAnd } from '../../../lib/text.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { LogCell } from './disks.ts';
import { hasWrite, lacksLeader, listBlocked, listLeaders, listRunning } from './frame-facts.ts';
import { quoteValue, quoteValues } from './reply.ts';
import { countQuorum, readSetting } from './setup.ts';
import { findSubject, listUpdated, type StepView } from './step-view.ts';

/** Null: the step does not have this effect. */
type Effect = (view: StepView) => string | null;

/** The most important first. */
const effects: readonly Effect[] = [
  describeOutage,
  describeConflict,
  describeLostWrites,
  describeElection,
  describeDiscards,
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

function describeOutage({ after }: StepView): string | null {
  return listRunning(after).length === 0 ? 'no node is left to answer' : null;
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

  const formatCell = ({ value, label }: LogCell): string => `${quoteValue(value!)} (${label})`;
  const winner = log.findLast(({ value, isLoser }) => value === values[0] && isLoser !== true)!;
  const losers = log.filter(({ value, isLoser }) => isLoser === true && lost.includes(value!));
  if (losers.length === 0) return `the latest timestamp wins the conflict: ${formatCell(winner)}`;
  const fate = losers.length === 1 ? 'which is lost' : 'which are lost';
  return `the later timestamp wins the conflict: ${formatCell(winner)} beats ${joinWithAnd(losers.map(formatCell))}, ${fate}`;
}

function describeLostWrites(view: StepView): string | null {
  const lost = listMarked(view, 'LOST');
  if (lost.length === 0) return null;
  const [verb, pronoun] = lost.length === 1 ? ['is', 'it'] : ['are', 'them'];
  const loss = `the acknowledged ${quoteValues(lost)} ${verb} lost`;

  const cause = describeElection(view) ?? describeSplitBrain(view);
  if (cause !== null) return `${cause}, so ${loss}`;
  const leader = view.step.events.findLast(({ name }) => name === 'promoted')?.node;
  return `${loss}: ${leader ?? 'the new leader'} never got ${pronoun}`;
}

export function describeElection({ setup, step, after }: StepView): string | null {
  const winner = step.events.findLast(({ name }) => name === 'failover-chosen')?.node;
  if (winner === undefined) return null;
  if (readSetting(setup, 'failover') === 'quorum') return `after a timeout a majority elects ${winner}`;
  const isSplit = listLeaders(after).length > 1;
  return `after a timeout ${winner} takes over without a vote${isSplit ? ': a split brain' : ''}`;
}

/** A follower gives up writes that the new leader lacks. */
function describeDiscards(view: StepView): string | null {
  const { setup, before, after } = view;
  if (setup.mode !== 'single-leader') return null;
  for (const id of listRunning(after)) {
    const kept = after.data[id]!.log.map(({ at }) => at);
    const discarded = before.data[id]!.log.flatMap(({ at, value }) =>
      kept.includes(at) ? [] : (value ?? []),
    );
    if (discarded.length > 0)
      return `${nameNodes(view, [id])} discards ${quoteValues(discarded)}, which the leader lacks`;
  }
  return null;
}

function describeStepDown(view: StepView): string | null {
  const { command, events } = view.step;
  const leaders = listLeaders(view.after);
  const old = events.find(({ name, node }) => name === 'stepped-down' && !leaders.includes(node))?.node;
  if (old === undefined || leaders.length === 0) return null;

  if (command.kind === 'promote' && command.node === old)
    return 'it steps down again, because it reaches no majority';
  if (command.kind === 'promote' && !command.force)
    return `the operator tells the old leader ${old} to step down`;
  if (old === findSubject(view)) return `it steps down for the new leader ${leaders[0]}`;
  return `the old leader ${old} steps down`;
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
    ? `${names} still ${older.length === 1 ? 'acts as a leader' : 'act as leaders'} too: a split brain`
    : null;
}

export function describeSiblings({ setup, before, after }: StepView): string | null {
  if (setup.mode !== 'leaderless') return null;
  const node = listRunning(after).find(
    (id) => after.data[id]!.values.length > Math.max(1, before.data[id]!.values.length),
  );
  if (node === undefined) return null;
  return `${quoteValues(after.data[node]!.values)} are kept as siblings, because no write knew the other`;
}

function describeMissingLeader({ setup, before, after, isInterrupted }: StepView): string | null {
  if (!lacksLeader(setup, after)) return null;
  const failover = readSetting(setup, 'failover');
  const isNew = !lacksLeader(setup, before) || listLeaders(before).length > listLeaders(after).length;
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
  if (setup.mode !== 'leaderless') return 'synchronous writes are now blocked';
  const [w, r] = [countQuorum(setup, 'w'), countQuorum(setup, 'r')];
  return `${nameNodes(view, blocked)} cannot reach ${w >= r ? `w = ${w}` : `r = ${r}`} replicas`;
}

function describeCatchUp(view: StepView): string | null {
  const {
    recording,
    step: { command },
  } = view;
  const nodes = listUpdated(view);
  if (command.kind === 'drop') {
    const { to, value } = recording.flights[command.flight]!;
    return value !== null && nodes.includes(to) ? `a later message brings ${to} the write` : null;
  }
  // After a kill or a fault, only copies arrive that were under way already.
  if (nodes.length === 0 || command.kind === 'kill' || command.kind === 'fault') return null;
  return `${nameNodes(view, nodes)} ${nodes.length === 1 ? 'gets the writes that it' : 'get the writes that they'} lacked`;
}

/** Without a leader and its log, a node that comes back does not catch up by itself. */
function describeMissedWrite({ recording, setup, index, step: { command }, after }: StepView): string | null {
  if (setup.mode !== 'leaderless' || command.kind !== 'start') return null;
  const writes = recording.calls.filter((call) => call.step < index && call.command.kind === 'put');
  const newest = writes.findLast(({ outcome }) => outcome?.type !== 'refused')?.outcome;
  if (newest?.type !== 'ok' || hasWrite(after, command.node, newest.at)) return null;
  return `it still has ${quoteValues(after.data[command.node]!.values)}: there is no log from which to catch up`;
}
