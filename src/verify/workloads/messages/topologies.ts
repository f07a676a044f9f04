/** For each shape, whether the nodes at two different indexes are neighbours. `a` is the lower one. */
const shapes = {
  grid(a: number, b: number, count: number): boolean {
    // Nodes fill a square row by row. With 9 nodes, 4 is the neighbour of 1, 3, 5 and 7.
    const side = Math.ceil(Math.sqrt(count));
    return b - a === side || (b - a === 1 && b % side !== 0);
  },
  line: (a: number, b: number) => b - a === 1,
  tree: isParentIn(2),
  tree2: isParentIn(2),
  tree3: isParentIn(3),
  tree4: isParentIn(4),
  total: () => true,
} as const;

export type TopologyName = keyof typeof shapes;

export const topologyNames = Object.keys(shapes) as readonly TopologyName[];

function isParentIn(children: number): (a: number, b: number) => boolean {
  return (a, b) => Math.floor((b - 1) / children) === a;
}

/** The neighbours that the workload broadcast suggests to each node. */
export function listNeighbours(
  name: TopologyName,
  nodes: readonly string[],
): Readonly<Record<string, readonly string[]>> {
  const areNeighbours = (a: number, b: number): boolean =>
    a !== b && shapes[name](Math.min(a, b), Math.max(a, b), nodes.length);
  return Object.fromEntries(nodes.map((node, a) => [node, nodes.filter((_, b) => areNeighbours(a, b))]));
}
