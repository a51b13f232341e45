import { outside } from '../../../core/determinism/thread-state.ts';
import { isEnvFile, secretsInFile } from '../../../core/secrets/env-files.ts';
import { isSecret } from '../../../core/secrets/is-secret.ts';
import { type Secrets, withSecrets } from '../../../core/secrets/redactor.ts';
import { NOT_STORED } from '../../../core/spec/secrets.ts';
import type { RunInputs } from '../../servers/run-inputs.ts';

/** The secrets that this worker process has read for its current request. */
let secrets: Secrets = {};

let envFiles: () => readonly string[] = () => [];

/** Sets the function that lists the environment files of the current request. */
export function trackEnvFiles(list: () => readonly string[]): void {
  envFiles = list;
}

/** Tracks the environment files with secrets that a run in virtual time reads. Returns the function that lists them. */
export function trackEnvFilesOf(inputs: RunInputs): () => readonly string[] {
  let examined = 0;
  envFiles = () => {
    for (const file of [...inputs.opened].slice(examined))
      if (isEnvFile(file, inputs.paths.project)) inputs.envFiles.add(file);
    examined = inputs.opened.size;
    return [...inputs.envFiles].filter((file) => secretsInFile(file).length > 0).sort();
  };
  return envFiles;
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
