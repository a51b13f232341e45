/** The fewest nodes that keep a majority if one fails. */
export const SMALLEST_CLUSTER = 3;

export function isCluster(nodes: number): boolean {
  return nodes >= SMALLEST_CLUSTER;
}
