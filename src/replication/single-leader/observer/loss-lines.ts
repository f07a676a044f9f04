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

/** `258 acknowledged writes are lost, and 3 that may have been acknowledged`; null if no loss is known. */
function lossText({ acknowledged, perhaps, complete, unseen }: LostView): HealthNote | null {
  const known = acknowledged ?? 0;
  const maybe = perhaps ?? 0;
  if (known + maybe === 0) return null;
  const parts = [
    ...(known === 0 ? [] : [`${count(known, 'acknowledged write')} ${known === 1 ? 'is' : 'are'} lost`]),
    ...(maybe === 0 ? [] : [`${known === 0 ? count(maybe, 'write') : maybe} ${lostPerhaps(known, maybe)}`]),
  ];
  const more =
    unseen.length === 0 ? '' : `; more may be lost, because disk ${unseen.join(', ')} cannot be checked`;
  const atLeast = known === 0 || complete ? '' : 'at least ';
  return { text: `${atLeast}${parts.join(', ')}${more}`, topic: 'lost-writes', brief: atLeast + parts[0]! };
}

function lostPerhaps(known: number, maybe: number): string {
  const are = maybe === 1 ? 'is' : 'are';
  return known === 0
    ? `${are} lost that may have been acknowledged`
    : `more ${are} lost that may have been acknowledged`;
}

const moreSources = '`replab lost` may know more: it also reads all disks and the histories of clients';

/** Describes the writes that are lost, or will be, with a note for each fact. */
export function listLossNotes(facts: LossFacts): readonly HealthNote[] {
  const told = lossText(facts.lost);
  const brief = 'acknowledged writes may be gone with a disk';
  const news: readonly HealthNote[] =
    told === null ? goneText(facts).map((text) => ({ text, topic: 'writes-at-risk', brief })) : [told];
  const details = told === null ? [] : [...heldText(facts), ...(facts.lost.complete ? [] : [moreSources])];
  // The details explain a loss that is already news, so they are no further warnings.
  return [
    ...news,
    ...details.map((text): HealthNote => ({ text, isRoutine: true })),
    ...atRiskText(facts).map((text) => ({ text })),
  ];
}

export function lossLines(facts: LossFacts): readonly string[] {
  return listLossNotes(facts).map(({ text }) => text);
}

/** Lost writes on disks of nodes that are down or paused: a line for each of these nodes. */
function heldText({ nodes, lost: { unreadable, acknowledged, perhaps } }: LossFacts): readonly string[] {
  return nodes.flatMap(({ id, disk, state }) => {
    const held = unreadable.filter((one) => one.disk === diskName(disk));
    const total = held.reduce((sum, one) => sum + one.count, 0);
    if (total === 0 || state === 'running' || state === 'starting') return [];
    const all = total === 1 ? 'it' : 'them';
    const which = total === (acknowledged ?? 0) + (perhaps ?? 0) ? all : `${total} of them`;
    return [`${id} is ${state === 'paused' ? state : 'down'}, and its disk may still have ${which}`];
  });
}

/**
 * Describes disks that were replaced while no loss is known. It is not known either that nothing was lost with them.
 */
function goneText({ nodes, lost: { unseen } }: LossFacts): readonly string[] {
  const present = new Set(nodes.map(({ disk }) => diskName(disk)));
  const gone = unseen.filter((disk) => !present.has(disk));
  const is = gone.length === 1 ? 'disk' : 'disks';
  return gone.length === 0
    ? []
    : [`the old ${is} ${gone.join(', ')} may have had acknowledged writes that no other disk has`];
}

/** One line for each node that will have to discard entries. */
function atRiskText({ leaders, options, lost: { atRisk } }: LossFacts): readonly string[] {
  return atRisk.map(({ node, shard, entries }) => {
    const leader = leaders.find((one) => one.newest && one.shard === shard)?.id ?? 'the leader';
    const it = entries === 1 ? 'it' : 'them';
    const has = `${node} has ${count(entries, 'entry')} that ${leader} lacks`;
    if (options?.['rejoin'] === 'refuse') return `${has}, and will not follow ${leader} (rejoin is refuse)`;
    const outcome = options?.['rejoin'] === 'keep' ? `keep ${it} aside` : `discard ${it}`;
    return `${has}, and will ${outcome} when it follows ${leader}`;
  });
}
