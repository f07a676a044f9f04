/**
 * The caption of a write or a read: the answer, and the rule of the mode that has led to it. A read at a leaderless node
 * that has missed a write gives:
 *
 *     n3 answers "light" from its own copy, because r = 1, and misses "dark": a stale read; read repair then updates n3
 */
import { count, joinWithAnd } from '../../../lib/text.ts';
import type { Position } from '../../../replication/log/position.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Outcome } from '../../../replication/requests/request.ts';
import type { ClientCommand } from './command.ts';
import { describeConflict, describeElection, describeSiblings } from './explain-effect.ts';
import { hasWrite, listDown, listLeaders } from './frame-facts.ts';
import { findFrame } from './recording.ts';
import { quoteValue, quoteValues, type ClientCall } from './reply.ts';
import { countQuorum, listNodes, readSetting } from './setup.ts';
import { listUpdated, type StepView } from './step-view.ts';

export function explainRequest(view: StepView, command: ClientCommand): string {
  const { recording, index, step } = view;
  const request = command.kind === 'put' ? 'write' : 'read';
  const call = recording.calls.find((made) => made.step === index);
  if (call === undefined) {
    const missing = view.setup.mode === 'single-leader' ? 'there is no leader' : 'all nodes are down';
    return `the ${request} is refused, because ${step.node === null ? missing : `${step.node} is down`}`;
  }

  const election = describeElection(view);
  const answer =
    step.reply === null ? `the client waits for ${call.node}` : explainAnswer(view, call, request);
  return election === null ? answer : `${answer}; ${election}`;
}

function explainAnswer(view: StepView, call: ClientCall, request: 'write' | 'read'): string {
  const { node, outcome, command } = call;
  if (outcome?.type === 'ok')
    return request === 'write' ? explainWrite(view, call, outcome.at) : explainRead(view, call);

  const cause = outcome === null ? 'it crashes first' : describeCause(view, call, outcome);
  if (outcome?.type === 'refused') return `${node} refuses the ${request}, because ${cause}`;
  if (request === 'read') return `${node} does not answer the read, because ${cause}`;
  return `${node} cannot acknowledge ${quoteValue(command.value!)}, because ${cause}: the outcome is unknown`;
}

function explainWrite(view: StepView, { node, command }: ClientCall, at: Position): string {
  const { setup, index, after } = view;
  const acknowledges = `acknowledges ${quoteValue(command.value!)}`;
  const conflict = describeConflict(view) ?? describeSiblings(view) ?? describeEarlierTimestamp(view, node);
  if (conflict !== null) return `${node} ${acknowledges}, and ${conflict}`;
  if (after.verdicts.get(index)?.mark === 'LOST') {
    if (listLeaders(after)[0] === node)
      return `${node} ${acknowledges}, but it counts as lost: another node has begun a newer epoch without it`;
    return `the old leader ${node} ${acknowledges}, but it cannot survive: a newer leader has taken over`;
  }

  const sync = readSetting(setup, 'sync') ?? 'none';
  const w = countQuorum(setup, 'w', command.level);
  const confirmers = { 1: 'a follower has', majority: 'a majority has', all: 'all followers have' }[sync];
  let when = confirmers === undefined ? 'at once' : `once ${confirmers} it`;
  if (setup.mode === 'leaderless') when = `once w = ${count(w, 'replica')} ${w === 1 ? 'has' : 'have'} it`;

  const others = listNodes(setup).filter((id) => id !== node);
  const lacking = others.filter((id) => !hasWrite(after, id, at));
  const start = `${node} ${acknowledges} ${when}`;
  if (lacking.length === 0) return when === 'at once' ? `${start}, and then replicates it` : start;
  // A write that was interrupted may get its confirmations during a later step.
  if (view.isInterrupted) return start;
  if (lacking.length === others.length) return `${start}, but no other node gets it`;
  return `${start}, but ${joinWithAnd(lacking)} ${lacking.length === 1 ? 'does' : 'do'} not get it`;
}

/** A hybrid clock does not follow one that is far ahead. The drawing then has a winner with the earlier timestamp. */
function describeEarlierTimestamp({ setup, before, after }: StepView, node: NodeId): string | null {
  if (readSetting(setup, 'conflict') !== 'lww-hlc') return null;
  const { values, log } = before.data[node]!;
  const replaced = log.findLast(({ value }) => value === values[0]);
  const written = after.data[node]!.log[log.length]!;
  if (replaced === undefined || replaced.timestampMs! <= written.timestampMs!) return null;
  return `it replaces ${quoteValues(values)} only because ${node} has seen that write: a hybrid clock ignores one that is over a minute ahead`;
}

function explainRead(view: StepView, { node, command, values }: ClientCall): string {
  const { recording, setup, index, step, before } = view;
  const result = values.length > 1 ? `the siblings ${quoteValues(values)}` : quoteValues(values);
  const answers = values.length === 0 ? 'answers with no value' : `answers ${result}`;
  const r = countQuorum(setup, 'r', command.level);
  let source = `${node} ${answers} from its own copy`;
  if (setup.mode === 'single-leader' && listLeaders(before)[0] === node)
    source = `the leader ${node} ${answers}`;
  if (setup.mode === 'leaderless')
    source = r === 1 ? `${source}, because r = 1` : `${node} waits for r = ${r} replicas, and ${answers}`;

  const verdict = findFrame(recording, step.reply!.atMs).verdicts.get(index);
  const answer =
    verdict?.mark === 'STALE' ? `${source}, and misses ${quoteValue(verdict.missed)}: a stale read` : source;
  // If the read began before the cluster was at rest, an earlier write may have updated the nodes.
  const isAlone = recording.story.steps[index]!.afterMs === null;
  const repaired = setup.mode === 'leaderless' && isAlone ? listUpdated(view) : [];
  return repaired.length === 0 ? answer : `${answer}; read repair then updates ${joinWithAnd(repaired)}`;
}

/** Why a node has not carried out a request, as a clause in which "it" is the node. */
function describeCause(
  { setup, step, before }: StepView,
  { command }: ClientCall,
  outcome: Exclude<Outcome, { type: 'ok' }>,
): string {
  if (setup.mode === 'leaderless') {
    const isWrite = command.kind === 'put';
    const w = countQuorum(setup, 'w', command.level);
    const r = countQuorum(setup, 'r', isWrite ? null : command.level);
    if (!isWrite) return `it cannot reach r = ${r} replicas`;
    const suspects = outcome.type === 'refused' ? (outcome.suspects ?? []) : [];
    if (outcome.type === 'unknown' || setup.nodes - suspects.length < w)
      return `it cannot reach w = ${w} replicas`;
    return `it must first read the key from r = ${r} replicas, and cannot reach them`;
  }

  switch (outcome.code) {
    case 'not-leader':
      if (outcome.leader == null) return 'it is a follower';
      if (listDown(before).includes(outcome.leader)) return `it still takes ${outcome.leader} for the leader`;
      return `it is a follower; the leader is ${outcome.leader}`;
    case 'no-leader':
      return 'it is a follower, and hears from no leader';
    case 'not-replicated':
      return 'too few followers confirm it';
    case 'rewinding':
      return 'it may have writes that the new leader lacks';
    case 'no-quorum':
      return 'no majority confirms that it still leads';
    case 'fenced':
    case 'stale-leader':
    case 'stepped-down':
      return 'it is no longer the leader';
    default:
      return `of an error: ${step.reply!.why!.replace(/\.$/, '')}`;
  }
}
