export type Order = 'attack' | 'retreat';

/** The default order, for a general who receives no valid order. */
export const RETREAT: Order = 'retreat';

export function isOrder(value: unknown): value is Order {
  return value === 'attack' || value === 'retreat';
}
