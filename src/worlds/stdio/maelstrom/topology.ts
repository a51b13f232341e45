/** The neighbours of each node. */
export type Topology = Readonly<Record<string, readonly string[]>>;

type Link = readonly [number, number];

/** The undirected links of each shape, for `count` nodes. */
const SHAPES = {
  line: (count) => chain(count, (i) => i - 1),
  /** As square as possible, filled row by row. */
  grid: (count) => {
    const side = Math.ceil(Math.sqrt(count));
    return [...chain(count, (i) => (i % side === 0 ? -1 : i - 1)), ...chain(count, (i) => i - side)];
  },
  tree: (count) => tree(count, 2),
  tree2: (count) => tree(count, 2),
  tree3: (count) => tree(count, 3),
  tree4: (count) => tree(count, 4),
  total: allPairs,
} as const satisfies Readonly<Record<string, (count: number) => Link[]>>;

export const TOPOLOGIES = Object.keys(SHAPES) as (keyof typeof SHAPES)[];

/** The neighbours that Maelstrom sends to nodes in a `topology` of this shape. */
export function topologyOf(shape: keyof typeof SHAPES, nodes: readonly string[]): Topology {
  const neighbours = new Map(nodes.map((node) => [node, [] as string[]]));
  for (const [a, b] of SHAPES[shape](nodes.length)) {
    neighbours.get(nodes[a]!)!.push(nodes[b]!);
    neighbours.get(nodes[b]!)!.push(nodes[a]!);
  }
  return Object.fromEntries(neighbours);
}

/** Links each node `i` to the node `before(i)`, unless that is negative. */
function chain(count: number, parentOf: (i: number) => number): Link[] {
  return Array.from({ length: count }, (_, i): Link => [parentOf(i), i]).filter(([a]) => a >= 0);
}

function tree(count: number, branches: number): Link[] {
  return chain(count, (i) => (i === 0 ? -1 : Math.floor((i - 1) / branches)));
}

function allPairs(count: number): Link[] {
  return Array.from({ length: count }, (_, i) => i).flatMap((i) => chain(i, () => i));
}
