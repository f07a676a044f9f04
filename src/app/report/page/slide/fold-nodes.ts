import type { TimeRange, Timeline } from '../page-data.ts';

/** With more lanes for nodes, the type of a slide becomes too small. */
const nodeLanesMax = 7;

/** In a large cluster, the nodes with the smallest part in a scene share the last lane. */
export function foldNodes(timeline: Timeline, range: TimeRange): Timeline {
  const { lanes, operations, messages, states, events, notes } = timeline;
  if (lanes.filter(({ kind }) => kind === 'node').length <= nodeLanesMax) return timeline;
  const actors = new Set(rankActors(timeline, range).slice(0, nodeLanesMax - 1));
  const kept = [...lanes.keys()].filter((lane) => lanes[lane]!.kind === 'client' || actors.has(lane));
  const moved = new Map(kept.map((old, lane) => [old, lane]));
  const move = (lane: number): number => moved.get(lane) ?? kept.length;
  const folded = lanes.length - kept.length;
  const arrows = messages
    .filter(({ from, to }) => moved.has(from) || moved.has(to))
    .map((one) => ({ ...one, from: move(one.from), to: move(one.to) }));
  // One arrow stands for the copies of a write to all folded nodes.
  const bundles = Map.groupBy(arrows, (one) =>
    one.operations.length > 0 && [one.from, one.to].includes(kept.length)
      ? [one.from, one.to, one.class, one.fate, ...one.operations].join()
      : one,
  );
  return {
    ...timeline,
    lanes: [...kept.map((lane) => lanes[lane]!), { name: `${folded} nodes`, kind: 'node' }],
    operations: operations.map((one) => ({
      ...one,
      lane: move(one.lane),
      node: one.node === null ? null : move(one.node),
    })),
    messages: [...bundles.values()].map(([first]) => first!),
    states: states.filter(({ lane }) => moved.has(lane)).map((one) => ({ ...one, lane: move(one.lane) })),
    events: events.map((one) => ({ ...one, lane: one.lane === null ? null : move(one.lane) })),
    notes: [`${folded} nodes share a lane, without their roles and the messages between them.`, ...notes],
  };
}

/** The lanes of the nodes that do more than receive copies, the most important first. */
function rankActors({ operations, messages, states, events }: Timeline, range: TimeRange): number[] {
  const isInside = (ms: number): boolean => range.fromMs <= ms && ms <= range.toMs;
  const asked = operations.filter(({ fromMs }) => isInside(fromMs));
  const ranked = [
    ...asked.filter(({ loss, remark }) => loss !== null || remark).map(({ node }) => node),
    ...asked.map(({ node }) => node),
    ...messages
      .filter(({ label, sentMs }) => label && isInside(sentMs))
      .flatMap(({ from, to }) => [from, to]),
    ...events.filter(({ atMs }) => isInside(atMs)).map(({ lane }) => lane),
    ...states
      .filter(({ fromMs, toMs }) => fromMs < range.toMs && toMs > range.fromMs)
      .map(({ lane }) => lane),
  ];
  return [...new Set(ranked.filter((lane) => lane !== null))];
}
