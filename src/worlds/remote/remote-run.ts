import { randomBytes } from 'node:crypto';

/** Settings that all hosts of a run share. */
export interface RemoteRun {
  /** An alphanumeric name for the run's directories and firewall table. */
  readonly name: string;
  /** Whether the user allows faults on hosts that look like production. */
  readonly mayBeProduction: boolean;
  /** Whether scripts are only printed instead of run. */
  readonly isDry: boolean;
}

/**
 * Creates the settings of a run. Its name is random rather than seeded, because runs with the same seed may be
 * concurrent. The user's permissions come from the environment, so that they also work under test runners.
 */
export function newRemoteRun(): RemoteRun {
  return {
    name: randomBytes(4).toString('hex'),
    mayBeProduction: process.env.MOMUS_PRODUCTION === 'yes',
    isDry: isDryRun(),
  };
}

export function isDryRun(): boolean {
  return process.env.MOMUS_DRY_RUN === 'yes';
}
