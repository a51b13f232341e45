import { type Row, selectRows } from '../clusters/sets.ts';

/** The halves were fixed before the first run. Do not tune `save` or `regress` on `unseen`. */
export const HALVES: Readonly<Record<string, readonly string[]>> = {
  development: ['no-tombstone', 'wall-clock', 'no-verify', 'ack-before-sync', 'held-out-7'],
  unseen: ['no-tiebreak', 'no-dependencies', 'accepts-old-term', 'commit-earlier-term', 'held-out-8'],
};

/** Selects mutants by their names or the names of their halves. No names select all mutants. */
export function selectMutants(names: readonly string[]): Row[] {
  const all = Object.values(HALVES).flat();
  const chosen = names.flatMap((name) => (Object.hasOwn(HALVES, name) ? HALVES[name]! : name));
  const unknown = chosen.find((name) => !all.includes(name));
  if (unknown !== undefined)
    throw new Error(
      `unknown mutant "${unknown}"; choose from ${[...Object.keys(HALVES), ...all].join(', ')}`,
    );
  return (names.length === 0 ? all : chosen).flatMap((name) => selectRows([name]));
}
