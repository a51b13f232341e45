import type { History } from '../../histories/history.ts';
import { INFO, NEMESIS } from '../../histories/op.ts';
import type { Checker } from '../checker.ts';

/** The world's warnings about the system's setup, such as an unset variable in its configuration files. */
export function setUpNotes(history: History): string[] {
  const notes = new Set<string>();
  for (let i = 0; i < history.length; i++)
    if (history.process[i] === NEMESIS && history.type[i] === INFO && history.fName(i) === 'note')
      notes.add(String(history.value(i)));
  return [...notes];
}

/**
 * A checker that always passes and reports the notes from `notesOf`, which may explain other checkers'
 * findings.
 */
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
