import type { ChalkInstance } from 'chalk';

/** The colours and the width of a text report. */
export interface Style {
  readonly paint: ChalkInstance;
  /** The line width, in columns. */
  readonly width: number;
}
