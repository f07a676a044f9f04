/**
 * Turns the counts of lost writes into the sentences that `status` and other commands print. For example:
 *
 *     3 acknowledged writes are lost
 *     n1 is down, and its disk may still have them
 */
import { count } from '../../../lib/text.ts';
import { diskName, type DiskId, type NodeId } from '../../node-id.ts';
import type { NodeState, HealthNote } from '../../status/observer.ts';
import type { LeaderView, LostView } from './view.ts';

/** The facts about a cluster that the texts about lost writes need. */
export interface LossFacts {
  readonly nodes: readonly { readonly id: NodeId; readonly disk: DiskId; readonly state: NodeState }[];
  readonly leaders: readonly LeaderView[];
  readonly lost: LostView;
  readonly options?: Readonly<Record<string, string | null>>;
}

/** Null if no loss is known. `perhaps` counts the lost writes whose clients may have been told `ok`. */
function describeLoss({ acknowledged, perhaps, complete, unseen }: LostView): HealthNote | null {
  const certain = acknowledged ?? 0;
  const possible = perhaps ?? 0;
  if (certain + possible === 0) return null;

  const parts: string[] = [];
  if (certain !== 0)
    parts.push(`${count(certain, 'acknowledged write')} ${certain === 1 ? 'is' : 'are'} lost`);
  if (possible !== 0) {
    const writes = certain === 0 ? count(possible, 'write') : `${possible} more`;
    parts.push(`${writes} ${possible === 1 ? 'is' : 'are'} lost that may have been acknowledged`);
  }

  const more =
    unseen.length === 0 ? '' : `; more may be lost, because disk ${unseen.join(', ')} cannot be checked`;
  const atLeast = certain === 0 || complete ? '' : 'at least ';
  return { text: `${atLeast}${parts.join(', ')}${more}`, topic: 'lost-writes', brief: atLeast + parts[0]! };
}

const moreSources = '`replab lost` may know more: it also reads all disks and the histories of clients';

/** Describes the writes that are lost, or will be, with a note for each fact. */
export function listLossNotes(facts: LossFacts): readonly HealthNote[] {
  const notes: HealthNote[] = [];
  const loss = describeLoss(facts.lost);
  if (loss === null) {
    const brief = 'acknowledged writes may be gone with a disk';
    for (const text of describeGoneDisks(facts)) notes.push({ text, topic: 'writes-at-risk', brief });
  } else {
    notes.push(loss);
    // These only explain the loss, so they are no further warnings.
    for (const text of describeUnreadDisks(facts)) notes.push({ text, isRoutine: true });
    if (!facts.lost.complete) notes.push({ text: moreSources, isRoutine: true });
  }
  for (const text of describeEntriesAtRisk(facts)) notes.push({ text });
  return notes;
}

export function lossLines(facts: LossFacts): readonly string[] {
  return listLossNotes(facts).map(({ text }) => text);
}

/** Lost writes on disks of nodes that are down or paused: a line for each of these nodes. */
function describeUnreadDisks({
  nodes,
  lost: { unreadable, acknowledged, perhaps },
}: LossFacts): readonly string[] {
  return nodes.flatMap(({ id, disk, state }) => {
    const runs = unreadable.filter((run) => run.disk === diskName(disk));
    const total = runs.reduce((sum, run) => sum + run.count, 0);
    if (total === 0 || state === 'running' || state === 'starting') return [];
    const all = total === 1 ? 'it' : 'them';
    const which = total === (acknowledged ?? 0) + (perhaps ?? 0) ? all : `${total} of them`;
    return [`${id} is ${state === 'paused' ? state : 'down'}, and its disk may still have ${which}`];
  });
}

/** No loss is known, but disks were replaced that may have had the only copy of a write. */
function describeGoneDisks({ nodes, lost: { unseen } }: LossFacts): readonly string[] {
  const present = new Set(nodes.map(({ disk }) => diskName(disk)));
  const gone = unseen.filter((disk) => !present.has(disk));
  const noun = gone.length === 1 ? 'disk' : 'disks';
  return gone.length === 0
    ? []
    : [`the old ${noun} ${gone.join(', ')} may have had acknowledged writes that no other disk has`];
}

/** One line for each node that will have to discard entries. */
function describeEntriesAtRisk({ leaders, options, lost: { atRisk } }: LossFacts): readonly string[] {
  return atRisk.map(({ node, shard, entries }) => {
    const leader = leaders.find((view) => view.newest && view.shard === shard)?.id ?? 'the leader';
    const it = entries === 1 ? 'it' : 'them';
    const has = `${node} has ${count(entries, 'entry')} that ${leader} lacks`;
    if (options?.['rejoin'] === 'refuse') return `${has}, and will not follow ${leader} (rejoin is refuse)`;
    const outcome = options?.['rejoin'] === 'keep' ? `keep ${it} aside` : `discard ${it}`;
    return `${has}, and will ${outcome} when it follows ${leader}`;
  });
}
