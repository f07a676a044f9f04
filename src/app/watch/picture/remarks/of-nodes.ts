import { count, beginSentence } from '../../../../lib/text.ts';
import type { NodeId } from '../../../../replication/node-id.ts';
import { isAcknowledgedWrite } from '../../observe/anomalies.ts';
import { safe } from '../../../text/line.ts';
import { isOrdinaryLag } from '../../ordinary-lag.ts';
import type { PictureStory } from '../story.ts';
import { tellFailure, tellLostWrite, tellStaleRead } from './of-operations.ts';
import { describeFinding, nameNodes, nameSeenKey, nameWho, quoteWritten, type Remark } from './phrases.ts';

export function tellSplitBrain(story: PictureStory): Remark | null {
  const leaders = story.nodes.filter(({ leads }) => leads).map(({ id }) => id);
  if (story.kind.descriptor.leaderPer !== 'shard' || leaders.length < 2) return null;
  const head = `${leaders.length === 2 ? 'Two' : leaders.length} leaders`;
  const writes = story.operations.filter(
    (one) => one.load === null && isAcknowledgedWrite(one) && leaders.includes(one.answer!.node!),
  );
  for (const lost of writes.filter(({ isLost }) => isLost).toReversed()) {
    const other = writes.findLast(
      ({ key, answer, isLost }) => key === lost.key && !isLost && answer!.node !== lost.answer!.node,
    );
    if (other === undefined) continue;
    const about = [lost, other].toSorted((a, b) => a.startMs - b.startMs);
    const [first, second] = about.map(
      (one) => `${one.answer!.node} confirmed ${quoteWritten(one, story)} to ${nameWho(one, story)}`,
    );
    return {
      level: 'bad',
      text: `${head}: for ${nameSeenKey(lost, story)}, ${first}, and ${second}.`,
      about,
      key: lost.key,
    };
  }
  const more = tellStaleRead(story) ?? tellLostWrite(story) ?? tellFailure(story);
  const text =
    more === null ? `${head}: ${nameNodes(leaders)} each believe that they lead.` : `${head}. ${more.text}`;
  return { ...more, level: 'bad', text };
}

export function tellHint({ nodes, expiries }: PictureStory): Remark | null {
  if (expiries.length > 0)
    return { level: 'bad', text: `Expired: ${nameNodes(expiries)} dropped hints that had waited too long.` };
  const holders = nodes.filter(({ sketch }) => Object.keys(sketch.hints ?? {}).length > 0);
  if (holders.length === 0) return null;
  const homes = [...new Set(holders.flatMap(({ sketch }) => Object.keys(sketch.hints!)))];
  const text = `Hints: writes that ${nameNodes(homes)} missed wait at ${nameNodes(holders.map(({ id }) => id))}.`;
  return { level: 'caution', text };
}

export function tellTakeover({ nodes, formerLeader }: PictureStory): Remark | null {
  const [now, former] = [nodes.find(({ leads }) => leads), nodes.find(({ id }) => id === formerLeader?.id)];
  if (now === undefined || former === undefined || now === former) return null;
  const { id, view, state } = former;
  const head = `New leader: ${now.id} has taken over from ${id}`;
  if (view.state !== 'running')
    return { level: 'caution', text: `${head}, which is ${state.sign === 'down' ? 'down' : view.state}.` };
  if (view.role === null) return { level: 'caution', text: `${head}.` };
  const { state: oldState, boot } = formerLeader!;
  const wasAway = oldState !== 'running' || boot !== view.boot;
  return { level: 'caution', text: `${head}, and ${id} is ${wasAway ? 'back as' : 'now'} a follower.` };
}

export function tellHeldBack({ nodes }: PictureStory): Remark | null {
  const node = nodes.find(({ sketch }) => (sketch.heldBack ?? 0) > 0);
  if (node === undefined) return null;
  return {
    level: 'caution',
    text: `${node.id} holds ${count(node.sketch.heldBack!, 'change')} back, because an earlier one has not arrived.`,
  };
}

export function tellDownOrCut({ nodes, wires }: PictureStory): Remark | null {
  const down = nodes
    .filter(({ view }) => view.state === 'killed' || view.state === 'stopped')
    .map(({ id }) => id);
  if (down.length === nodes.length) return { level: 'bad', text: 'No node is running.' };
  const offline = nodes.filter(({ sketch }) => sketch.isOffline).map(({ id }) => id);
  const [main = [], ...others] = wires.groups
    .map((ids) => ids.filter((id) => !down.includes(id)))
    .filter((ids) => ids.length > 0);
  const say = (ids: readonly NodeId[], state: string): readonly string[] =>
    ids.length === 0 ? [] : [`${nameNodes(ids)} ${ids.length === 1 ? 'is' : 'are'} ${state}`];
  const clauses = [
    ...say(down, 'down'),
    ...say(offline, 'offline'),
    ...say(others.flat(), `cut off from ${nameNodes(main)}`),
  ];
  return clauses.length === 0 ? null : { level: 'caution', text: `${clauses.join(', and ')}.` };
}

export function tellFinding(story: PictureStory, level: Remark['level']): Remark | null {
  const { shards, snapshot, kind, isAtRest, ascii } = story;
  for (const { shard, findings } of shards) {
    const finding = findings.find(
      (one) => one.level === level && !(isAtRest === false && isOrdinaryLag(one, shard, snapshot, kind)),
    );
    if (finding === undefined) continue;
    const text = finding.text === 'diverged' ? 'the nodes have diverged' : describeFinding(finding, story);
    // The name of a node keeps its small letter.
    const sentence = shards.length > 1 ? `Shard ${shard}: ${text}` : beginSentence(text);
    return { level, text: `${safe(sentence, ascii)}.` };
  }
  return null;
}

/** It calls the data the same only if the supervisor has compared them in every shard. */
export function tellCalm({ shards, snapshot, nodes, keys, kind, isAtRest }: PictureStory): Remark {
  if (snapshot.phase !== 'ready') return { level: 'caution', text: `The cluster is ${snapshot.phase}.` };
  if (nodes.length === 1) return { level: 'good', text: `${nodes[0]!.id} is the only node.` };
  if (isAtRest === false && snapshot.faults.length === 0) return { level: 'good', text: 'Writes go on.' };
  if (shards.some(({ contents }) => contents !== 'equal' && contents !== 'unknown'))
    return { level: 'caution', text: 'Some nodes lack writes that others have.' };
  if (
    kind.access.readKnown !== undefined &&
    nodes.some(({ view }) => view.role !== null && view.keys === null)
  )
    return { level: 'caution', text: 'replab can compare only nodes that print their values.' };
  if (shards.some(({ contents }) => contents === 'unknown'))
    return shards.length === 1 && nodes.every(({ view }) => view.behind === 0)
      ? { level: 'good', text: 'No node is behind.' }
      : { level: 'caution', text: 'replab cannot tell yet whether the nodes have the same data.' };
  if (nodes.some(({ sketch }) => sketch.hasSubset))
    return { level: 'good', text: 'The followers have all published data.' };
  const isSpread =
    kind.rules.locateKey !== undefined &&
    kind.rules.locateKey(snapshot, keys[0]?.key ?? '').homes.length < nodes.length;
  return { level: 'good', text: `All ${isSpread ? 'replicas of each key' : 'nodes'} have the same data.` };
}
