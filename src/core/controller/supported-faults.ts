import { UsageError } from '../errors/usage-error.ts';
import type { FaultKind } from '../faults/fault.ts';
import type { LinkPolicy } from '../faults/link.ts';
import type { World } from '../world/world.ts';

/**
 * Throws a `UsageError` if the world cannot inject one of the fault kinds; otherwise the run would pass for lack of
 * faults. `source` names the nemesis or script, and `policy` lists every packet effect that it may apply to a link.
 */
export function requireSupportedFaults(
  source: string,
  kinds: Iterable<FaultKind>,
  world: World,
  policy: Partial<LinkPolicy> = {},
): void {
  const reject = (feature: string, reason: string) => {
    throw new UsageError(`${source} uses ${feature}, which the ${world.kind} world can't do: ${reason}`);
  };
  for (const kind of kinds) {
    const support = world.can(kind);
    if (support !== true) reject(kind, support);
  }
  const support = world.canShape?.(policy) ?? true;
  if (support !== true) reject(`network/shape with ${Object.keys(policy).join(', ')}`, support);
}
