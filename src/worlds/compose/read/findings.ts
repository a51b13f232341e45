import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Place } from './located.ts';

/** Collects the errors and notes about a Compose file, so that they are printed together. */
export class Findings {
  private readonly mistakes = new Set<string>();
  /** Non-fatal notes for the user. */
  readonly notes = new Set<string>();

  /** Notes that stay out of the history, so that adding one changes no fingerprint. */
  readonly warnings = new Set<string>();
  /** Whether the files are read for a run that was stored under `Semantics.legacyCompose`. */
  readonly isLegacy: boolean;
  /** Whether they are read under `Semantics.looseCompose`. */
  readonly isLoose: boolean;

  constructor(isLegacy = false, isLoose = false) {
    this.isLegacy = isLegacy;
    this.isLoose = isLoose;
  }

  warn(place: Place | undefined, what: string): void {
    this.warnings.add(at(place, what));
  }

  /** Like `refuse`, for a mistake that earlier releases accepted. Their stored runs still replay. */
  refuseInNewRuns(place: Place | undefined, why: string): void {
    if (!this.isLegacy) this.refuse(place, why);
  }

  refuse(place: Place | undefined, why: string): void {
    this.mistakes.add(at(place, why));
  }

  note(place: Place | undefined, what: string): void {
    this.notes.add(at(place, what));
  }

  /** Notes an unset variable without a default. Compose also warns about it. */
  noteUnset(place: string, name: string): void {
    this.notes.add(`${place}: the variable ${name} is not set, so it is empty`);
  }

  /** Throws a `UsageError` with one line per mistake, if there are any. */
  settle(): void {
    if (this.mistakes.size > 0) throw new UsageError([...this.mistakes]);
  }
}

function at(place: Place | undefined, text: string): string {
  return place === undefined ? text : `${place.text}: ${text}`;
}
