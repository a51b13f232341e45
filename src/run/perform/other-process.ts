import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { OtherProcessMessage } from './other-process-message.ts';

const PROGRAM = new URL('./other-process-main.js', import.meta.url);

/** Rare time zones and languages. There are two of each, so that one always differs from those of this process. */
const ZONES = ['Asia/Kathmandu', 'America/St_Johns'] as const;
const LANGUAGES = ['tr_TR.UTF-8', 'sv_SE.UTF-8'] as const;

/**
 * Runs a test in another process, with a time zone, language and date that differ from those of this one. Resolves to the fingerprint, or to the
 * error that ended the run.
 */
export function runInOtherProcess(
  spec: TestSpec,
  onEvent: (json: string) => void,
): Promise<{ readonly fingerprint: string } | { readonly error: string }> {
  const language = LANGUAGES.find((one) => one !== process.env.LC_ALL) ?? LANGUAGES[0];
  const child = fork(fileURLToPath(PROGRAM), [], {
    execArgv: [],
    env: {
      ...process.env,
      TZ: ZONES.find((zone) => zone !== process.env.TZ) ?? ZONES[0],
      LANG: language,
      LC_ALL: language,
    },
    // The output of the program has been shown by the first run.
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    serialization: 'advanced',
  });
  return new Promise((resolve, reject) => {
    child.on('message', (message: OtherProcessMessage) => {
      if ('events' in message) message.events.forEach(onEvent);
      else resolve(message);
    });
    child.on('error', reject);
    child.on('exit', (code, signal) =>
      resolve({ error: `its process ended with ${signal ?? `exit code ${code}`}` }),
    );
    child.send(spec);
  });
}
