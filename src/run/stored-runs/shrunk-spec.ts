import { dirname, join } from 'node:path';
import { writeAtomically } from '../../store/atomic-write.ts';
import { isFile } from '../../store/plain-file.ts';
import type { RecordedRun } from '../../store/recorded-run.ts';

const pathIn = ({ specFile }: RecordedRun): string => join(dirname(specFile), 'shrunk.yaml');

/** Keeps the result of `momus shrink` with the run, for `momus save`. */
export function keepShrunk(run: RecordedRun, text: string): void {
  try {
    writeAtomically(pathIn(run), text);
  } catch {
    // The store may be read-only, and the command has written its own output file.
  }
}

/** The file with the shrunk spec of a run; undefined if the run was not shrunk. */
export function shrunkFileOf(run: RecordedRun): string | undefined {
  return isFile(pathIn(run)) ? pathIn(run) : undefined;
}
