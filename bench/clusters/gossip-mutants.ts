// Mistakes in a multi-primary, last-writer-wins store.
import { CAUSAL_GOSSIP, GOSSIP, type Mutant, NOT_CAUSAL, NOT_CONVERGENT } from './subjects.ts';

function mutant(name: string, about: string, find: string, replace: string): Mutant {
  return {
    name,
    about,
    subject: GOSSIP,
    edits: [{ file: 'server.mjs', find, replace }],
    symptom: NOT_CONVERGENT,
  };
}

export const GOSSIP_MUTANTS: readonly Mutant[] = [
  mutant(
    'wall-clock',
    'timestamps come from the wall clock alone',
    'Math.max(clock + 1, Date.now())',
    'Date.now() + (log.length % 1000) / 1000',
  ),
  mutant(
    'no-tiebreak',
    'the first of two updates with equal timestamps wins',
    'a.origin > b.origin',
    'false',
  ),
  mutant(
    'no-tombstone',
    'a deletion leaves no tombstone',
    'values.set(update.key, update);',
    '$& if (update.value === null) values.delete(update.key);',
  ),
  mutant(
    'tombstone-expires',
    'a tombstone expires after a minute',
    'values.set(update.key, update);',
    '$& if (update.value === null) setTimeout(() => values.get(update.key) === update && values.delete(update.key), 60_000);',
  ),
  mutant(
    'delete-ignored',
    'a deletion is acknowledged and ignored',
    'const time =',
    "if (f === 'delete') return null; $&",
  ),
  {
    ...mutant(
      'no-dependencies',
      'a node sends its own updates without their dependencies',
      'number > (has[origin] ?? 0)',
      'origin === me && $&',
    ),
    subject: CAUSAL_GOSSIP,
    symptom: NOT_CAUSAL,
  },
];
