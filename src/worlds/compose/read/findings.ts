import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Place } from './located.ts';

/** Collects the errors and notes about a Compose file, so that they are printed together. */
export class Findings {
  private readonly errors = new Set<string>();
  /** Non-fatal notes for the user. */
  readonly notes = new Set<string>();

  /** Notes that stay out of the history, so that adding one changes no fingerprint. */
  readonly warnings = new Set<string>();

  /** The paths of the environment files that have been read. */
  readonly envFiles = new Set<string>();

  warn(place: Place | undefined, what: string): void {
    this.warnings.add(withPosition(place, what));
  }

  /** Records an error. `settle` throws it later. */
  refuse(place: Place | undefined, why: string): void {
    this.errors.add(withPosition(place, why));
  }

  note(place: Place | undefined, what: string): void {
    this.notes.add(withPosition(place, what));
  }

  /** Notes an unset variable without a default. Compose also warns about it. */
  noteUnset(place: string, name: string): void {
    this.notes.add(`${place}: the variable ${name} is not set, so it is empty`);
  }

  /** Throws a `UsageError` with one line per mistake, if there are any. */
  settle(): void {
    if (this.errors.size > 0) throw new UsageError([...this.errors]);
  }
}

function withPosition(place: Place | undefined, text: string): string {
  return place === undefined ? text : `${place.text}: ${text}`;
}
