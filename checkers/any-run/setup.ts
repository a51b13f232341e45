import type { History } from '../../histories/history.ts';
import { INFO, NEMESIS } from '../../histories/op.ts';
import type { Checker } from '../checker.ts';

/** Notes of the world on how the system was set up, such as a variable of its files that is not set. */
export function setUpNotes(history: History): string[] {
  const notes = new Set<string>();
  for (let i = 0; i < history.length; i++)
    if (history.process[i] === NEMESIS && history.type[i] === INFO && history.fName(i) === 'note')
      notes.add(String(history.value(i)));
  return [...notes];
}

/** Repeats such notes, which `notesOf` gives: it finds nothing, but they may explain what others find. */
export function setup(notesOf: (history: History) => readonly string[]): Checker {
  return {
    name: 'setup',
    about: 'reports warnings about how the hosts of a test were set up',
    covers: [],
    check: (history) => ({
      checker: 'setup',
      valid: true,
      anomalies: [],
      counts: {},
      vacuous: [],
      notes: notesOf(history),
    }),
  };
}
