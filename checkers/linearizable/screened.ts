import type { Anomaly } from '../checker.ts';
import type { SearchTask } from './search/schedule.ts';

/** Results of the fast checks that run on each object before any search. */
export interface ScreeningResults {
  readonly anomalies: readonly Anomaly[];
  /** Number of invalid objects beyond those in `anomalies`. */
  readonly unreported: number;
  /** Objects that need a search. */
  readonly tasks: readonly SearchTask[];
  /** Reasons why a pass may be vacuous. */
  readonly vacuous: readonly string[];
  /** Further details on objects in which anomalies were found. */
  details?(anomalies: readonly Anomaly[]): Readonly<Record<string, unknown>>;
}
