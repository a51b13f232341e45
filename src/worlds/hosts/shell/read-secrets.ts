import { outside } from '../../../core/determinism/thread-state.ts';
import { secretsInFile } from '../../../core/secrets/env-files.ts';
import { type Secrets, withSecrets } from '../../../core/secrets/redactor.ts';
import { isSecret, NOT_STORED } from '../../../core/spec/secrets.ts';

/** The secrets that this worker process has read for its current request. */
let secrets: Secrets = {};

let envFiles: () => readonly string[] = () => [];

/** Sets the function that lists the environment files of the current request. */
export function trackEnvFiles(list: () => readonly string[]): void {
  envFiles = list;
}

/** Returns the value that a spec stores for a variable that the run has read, and remembers the variable if it is a secret. */
export function recordRead(name: string, value: string): string {
  if (!isSecret(name, value)) return value;
  secrets = { ...secrets, [name]: value };
  return NOT_STORED;
}

/** The parent needs these to redact the events that it receives before the run's result. */
export function secretsRead(): Secrets {
  return outside(() => withSecrets(secrets, envFiles().flatMap(secretsInFile)));
}

export function forgetSecrets(): void {
  secrets = {};
  envFiles = () => [];
}
