import type { Generator } from '../src/core/generator/generator.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { watchesPrograms } from '../src/core/world/sites.ts';
import type { Nemesis, NemesisOptions } from './nemesis.ts';
import { aimedAtEvents } from './shared/events.ts';

export interface Aiming {
  readonly isVirtual: boolean;
  /** Whether a guided search times the faults by its own cues. */
  readonly isSteered: boolean;
  /** The stream from which events are drawn. */
  readonly random: RandomStream;
}

/** Whether a guided search may adjust the timing of these nemeses. Trials at sites follow the world's clock, which it would scale. */
export function canSteer(names: readonly string[]): boolean {
  return !names.some(watchesPrograms);
}

/** The faults of one nemesis in a spec test or a function test. In virtual time, some wait for events. */
export function aimedFaults(
  nemesis: Nemesis,
  options: NemesisOptions,
  { isVirtual, isSteered, random }: Aiming,
): Generator {
  const { parameters, calls } = options;
  const byDefault = isVirtual && !isSteered;
  const faults = nemesis.generator({ ...options, calls: byDefault ? calls : undefined });
  return aimedAtEvents(faults, { name: nemesis.name, parameters, byDefault, random, calls });
}
