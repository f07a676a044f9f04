/**
 * Judges a cluster whose nodes run the user's own program. replab asks such a program nothing. It knows only what each node
 * prints about itself: its role, epoch, position and values. What a node has not printed is unknown.
 *
 * Example: n0 and n1 both print position 7 in the same epoch, with different values. They have `diverged`. At different
 * positions, they are only `behind`.
 */
import { encodeAdvice } from '../../lib/advice.ts';
import { count, someOf } from '../../lib/text.ts';
import type { SeenEvent } from '../events/event.ts';
import type { NodeId } from '../node-id.ts';
import {
  differAt,
  divergedFinding,
  noDifference,
  type ClusterReport,
  type Observer,
  type ProbeAnswer,
  type ReplicaReport,
  type ReportedFinding,
  type SeenNode,
  type ShardReport,
} from '../status/observer.ts';
import type { CustomStatus, Told } from './status.ts';

/** The facts about a program, as snapshots contain them. */
export type CustomReplicaReport = ReplicaReport &
  Pick<CustomStatus, 'leader' | 'epoch' | 'position' | 'sent' | 'sentToServices' | 'hopMs' | 'isOutdated'>;

interface Answered extends CustomStatus {
  readonly id: NodeId;
}

/** The role of a program that has named none. */
export const unnamedRole = 'node';

export const outdatedClause = 'has not printed its state since its last write';

export class CustomObserver implements Observer<CustomStatus> {
  /** Why the last process of a node has ended by itself. */
  readonly #ends = new Map<NodeId, string>();
  /** The last position of each node. One that is down or paused may be the furthest. */
  readonly #positions = new Map<NodeId, number | null>();
  #fingerprint = '';
  #isMoving = false;

  note(answers: readonly ProbeAnswer<CustomStatus>[]): void {
    const now = fingerprint(answers.map(({ id, replicas }) => ({ id, ...replicas[0]! })));
    for (const { id, replicas } of answers) this.#positions.set(id, replicas[0]!.position);
    this.#isMoving = now !== this.#fingerprint;
    this.#fingerprint = now;
  }

  noteEvent(event: SeenEvent): void {
    if (event.name === 'started') this.#ends.delete(event.node!);
    if (event.name === 'exited' && event.fields.reason) this.#ends.set(event.node!, event.fields.reason);
  }

  isMoving(): boolean {
    return this.#isMoving;
  }

  forget(): void {
    this.#positions.clear();
    this.#fingerprint = '';
  }

  report(nodes: readonly SeenNode<CustomStatus>[]): ClusterReport {
    const answered = nodes.flatMap(({ id, replicas }) => (replicas === null ? [] : { id, ...replicas[0]! }));
    const silent = nodes.filter(({ replicas }) => replicas === null).map(({ id }) => id);
    const leaders = answered.filter(isLeading).toSorted((a, b) => (b.epoch ?? 0) - (a.epoch ?? 0));
    const { clause, ...compared } = compareValues(answered, silent.length === 0);
    const lead = leaders.length === 0 ? '' : `${someOf(idsOf(leaders))} ${describeClaim(leaders)}; `;
    const summary = `${lead}${clause}`;
    const silentPositions = silent.map((id) => this.#positions.get(id));
    const allPositions = [...answered.map(({ position }) => position), ...silentPositions];
    const positions = allPositions.filter((position) => position != null);
    const furthest = positions.length === 0 ? null : Math.max(...positions);
    const shard: ShardReport = {
      summary,
      findings: [...this.#listMistakes(answered), ...listDivergence(compared), ...listRivals(leaders)],
      missing: silent.length === 0 ? null : `waiting for an answer of ${silent.join(', ')}`,
      ...compared,
      fingerprint: fingerprint(answered),
      writers: idsOf([...leaders, ...answered.filter((program) => !isLeading(program))]),
      lastWriter: null,
      writes: furthest,
      roles: listRoles(idsOf(nodes), answered, leaders),
      replicas: Object.fromEntries(answered.map((program) => [program.id, reportProgram(program, furthest)])),
    };
    return { cluster: {}, options: {}, summary, facts: {}, notes: [], shards: [shard] };
  }

  #listMistakes(answered: readonly Answered[]): readonly ReportedFinding[] {
    const toFinding = (node: NodeId, text: string, level: 'bad' | 'caution'): ReportedFinding => ({
      level,
      node,
      text,
      next: encodeAdvice('logs', [node]),
    });
    return [
      // `node` is null, or the supervisor would replace the finding with the state of the node's process, as it does
      // for every finding about a node that is down.
      ...[...this.#ends].map(([id, reason]) => ({
        ...toFinding(id, `${id} has ended: ${reason}`, 'bad'),
        node: null,
      })),
      ...answered.flatMap(({ id, mistake }) =>
        mistake === null ? [] : toFinding(id, `made a mistake: ${mistake}`, 'caution'),
      ),
    ];
  }
}

function isLeading({ role }: Told): boolean {
  return role === 'leader';
}

function describeClaim(leaders: readonly Answered[]): string {
  return leaders.length === 1 ? 'says that it leads' : 'say that they lead';
}

function idsOf(nodes: readonly { readonly id: NodeId }[]): readonly NodeId[] {
  return nodes.map(({ id }) => id);
}

function fingerprint(answered: readonly Answered[]): string {
  return answered.map(({ id, position, digest }) => `${id} ${position} ${digest}`).join();
}

type Compared = Pick<ShardReport, 'contents' | 'difference' | 'differenceAt'>;

/** Different values are a divergence only at the same place in a log. Otherwise a write may still be in flight. */
function compareValues(
  answered: readonly Answered[],
  allAnswer: boolean,
): Compared & { readonly clause: string } {
  const withoutValues = answered.filter(({ digest }) => digest === null);
  const withValues = answered.filter(({ digest }) => digest !== null);
  const differing: { readonly a: Answered; readonly b: Answered }[] = [];
  for (const [i, a] of withValues.entries())
    for (const b of withValues.slice(0, i)) if (a.digest !== b.digest) differing.push({ a, b });

  const diverged = differing.find(
    ({ a, b }) => a.position !== null && a.position === b.position && a.epoch === b.epoch,
  );
  if (diverged !== undefined) {
    const { a, b } = diverged;
    const found = differAt(a.id, `and ${b.id} print different values at position ${a.position}`);
    return { contents: 'diverged', ...found, clause: found.difference };
  }
  if (differing[0] !== undefined) {
    const found = differAt(differing[0].a.id, `and ${differing[0].b.id} print different values`);
    return { contents: 'behind', ...found, clause: found.difference };
  }

  // No two nodes differ. They count as equal only if all have printed their current values.
  if (withValues.length === 0) {
    const clause = `${count(answered.length, 'node')} of your program ${answered.length === 1 ? 'runs' : 'run'}; none has printed its values`;
    return { contents: 'unknown', difference: null, clause };
  }
  if (withoutValues.length > 0) {
    const found = differAt(withoutValues[0]!.id, 'has printed no values');
    return { contents: 'unknown', ...found, clause: `${someOf(idsOf(withoutValues))} printed no values` };
  }
  const outdated = withValues.find(({ isOutdated }) => isOutdated);
  if (outdated !== undefined) {
    const found = differAt(outdated.id, outdatedClause);
    return { contents: 'unknown', ...found, clause: found.difference };
  }
  return allAnswer
    ? { contents: 'equal', ...noDifference, clause: 'all nodes print the same values' }
    : { contents: 'unknown', ...noDifference, clause: 'the nodes that run print the same values' };
}

function listDivergence({ contents, difference }: Compared): readonly ReportedFinding[] {
  return contents === 'diverged' ? [divergedFinding(difference!)] : [];
}

/** Several leaders are a finding only if they print epochs, because a program without epochs may have several by design. */
function listRivals(leaders: readonly Answered[]): readonly ReportedFinding[] {
  const rivals = leaders.filter(({ epoch }) => epoch !== null);
  if (rivals.length < 2) return [];
  const epochs = [...new Set(rivals.map(({ epoch }) => epoch))];
  const text = `${someOf(idsOf(rivals))} say that they lead, in ${epochs.length === 1 ? 'epoch' : 'the epochs'} ${epochs.join(', ')}`;
  const level = epochs.length < rivals.length ? 'bad' : 'caution';
  return [{ level, node: null, text, topic: 'several-leaders', brief: 'several leaders', next: null }];
}

function listRoles(
  members: readonly NodeId[],
  answered: readonly Answered[],
  leaders: readonly Answered[],
): ShardReport['roles'] {
  const followers = idsOf(answered.filter(({ role }) => role === 'follower'));
  const minority = Math.floor((members.length - 1) / 2);
  return {
    leader: idsOf(leaders.slice(0, 1)),
    followers,
    follower: followers,
    minority: members.slice(0, minority),
    majority: members.slice(minority),
  };
}

function reportProgram(program: Answered, furthest: number | null): CustomReplicaReport {
  const { role, leader, epoch, position, digest, keys, sent, suspects, stopped } = program;
  return {
    role: role ?? unnamedRole,
    behind: position === null ? null : furthest! - position,
    troubles: [],
    keys: digest === null ? null : keys,
    suspects,
    stopped,
    // `pending` counts writes that wait for other nodes, and replab cannot tell which open requests are such.
    pending: 0,
    leader,
    epoch,
    position,
    sent,
    sentToServices: program.sentToServices,
    hopMs: program.hopMs,
    isOutdated: program.isOutdated,
  };
}
