import type { RunInputs } from '../../../servers/run-inputs.ts';
import type { FileTime } from './file-times.ts';
import type { MachineRoot } from './machine-root.ts';

export interface MachineFilesOptions {
  /** The real directory for the machine's files. Initially empty. */
  readonly folder: string;
  readonly name: string;
  readonly address: string;
  /** The date at the start of the run, in ms since 1970. */
  readonly date: number;
  /** Reads the machine's wall clock. */
  readonly now: () => FileTime;
  /** Whether simulated programs, which use `/data` and `/home`, share the files. */
  readonly isShared?: boolean | undefined;
  /** The image to use as the root file system. Defaults to the real machine's files. */
  readonly root?: MachineRoot | undefined;
  /** Default: 1. */
  readonly cores?: number | undefined;
  /** The run's view of the real machine. */
  readonly run: RunInputs;
}
