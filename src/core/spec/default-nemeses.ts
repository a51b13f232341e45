import { own } from '../world/own.ts';
import type { System } from '../world/system.ts';
import type { WorldKind } from '../world/world.ts';
import { type NemesisSpec, parseNemeses } from './nemesis-text.ts';

/** Nemeses of a test that names none: those that show its bugs, or else all that its world has for any machine. */
export function defaultNemeses(system: System, bugs: readonly string[], world: WorldKind): NemesisSpec[] {
  const texts = new Set(bugs.flatMap((bug) => own(system.bugs, bug)?.nemeses ?? []));
  if (texts.size > 0) return [...texts].flatMap(parseNemeses);
  // Faults that any machine can have. The others must be meant: they change its clock, or fill its disk.
  return parseNemeses(world === 'running' ? 'swarm:faults=partition+kill+pause+reconnect' : 'swarm');
}
