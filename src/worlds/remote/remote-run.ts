import { randomBytes } from 'node:crypto';

/** Settings that all hosts of a run share. */
export interface RemoteRun {
  /** Names its folder, and its table of the firewall: letters and digits. */
  readonly name: string;
  /** Whether a user has permitted faults on hosts that look like production. */
  readonly mayBeProduction: boolean;
  /** Whether nothing is done, and each script only printed. */
  readonly isDry: boolean;
}

/** A run with a name of its own, not drawn from the seed: two with the same one may go on at once. The environment has what the user permits, also for test runners. */
export function newRemoteRun(): RemoteRun {
  return {
    name: randomBytes(4).toString('hex'),
    mayBeProduction: process.env.MOMUS_PRODUCTION === 'yes',
    isDry: process.env.MOMUS_DRY_RUN === 'yes',
  };
}
