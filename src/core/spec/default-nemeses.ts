import { own } from '../world/own.ts';
import type { System } from '../world/system.ts';
import type { WorldKind } from '../world/world.ts';
import { type NemesisSpec, parseNemeses } from './nemesis-text.ts';

/** Returns the nemeses of a test that names none: the nemeses that expose its bugs, or else `swarm`. */
export function defaultNemeses(system: System, bugs: readonly string[], world: WorldKind): NemesisSpec[] {
  const texts = new Set(bugs.flatMap((bug) => own(system.bugs, bug)?.nemeses ?? []));
  if (texts.size > 0) return [...texts].flatMap(parseNemeses);
  // On existing machines, faults that change the clock or fill the disk must be requested explicitly.
  return parseNemeses(world === 'running' ? 'swarm:faults=partition+kill+pause+reconnect' : 'swarm');
}
