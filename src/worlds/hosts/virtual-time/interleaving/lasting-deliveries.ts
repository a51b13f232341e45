import type { Delivery } from '../../../../core/protocols/call.ts';

/** Returns the deliveries to one host that neither repeat an earlier one nor are replaced by a later one. */
export function lastingDeliveries(deliveries: readonly Delivery[]): Delivery[] {
  const lasting = new Set<Delivery>();
  const keys = new Set<string | undefined>();
  const byResource = new Map<string, Delivery[]>();
  for (const delivery of deliveries) {
    const { replaces, idempotencyKey } = delivery;
    if (replaces !== undefined) {
      const earlier = byResource.get(replaces.resource) ?? [];
      const isReplaced = ({ replaces: other }: Delivery) =>
        replaces.fields === undefined || (other!.fields ?? replaces.fields) === replaces.fields;
      for (const one of earlier.filter(isReplaced)) lasting.delete(one);
      byResource.set(replaces.resource, [...earlier.filter((one) => lasting.has(one)), delivery]);
    } else if (idempotencyKey !== undefined && keys.has(idempotencyKey)) continue;
    keys.add(idempotencyKey);
    lasting.add(delivery);
  }
  return [...lasting];
}
