import { InvariantError } from '../../core/faults/invariant.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { TestProcess } from '../../worlds/hosts/worker-process/test-process.ts';

const PROGRAM = new URL('./other-process-main.js', import.meta.url);

/** Uncommon time zones and locales. There are two of each, so that one always differs from this process's setting. */
const ZONES = ['Asia/Kathmandu', 'America/St_Johns'] as const;
const LANGUAGES = ['tr_TR.UTF-8', 'sv_SE.UTF-8'] as const;

/**
 * Runs a test in another process with a different time zone, locale and date. Resolves to the fingerprint and the known causes
 * of nondeterminism, or to the error that ended the run.
 */
export function runInOtherProcess(
  spec: TestSpec,
  onEvent: (json: string) => void,
): Promise<
  { readonly fingerprint: string; readonly nondeterminism: readonly string[] } | { readonly error: string }
> {
  const language = LANGUAGES.find((candidate) => candidate !== process.env.LC_ALL) ?? LANGUAGES[0];
  const zone = ZONES.find((candidate) => candidate !== process.env.TZ) ?? ZONES[0];
  return new TestProcess(PROGRAM, [], { TZ: zone, LANG: language, LC_ALL: language })
    .request({ type: 'repeat', spec }, (notification) => {
      if (notification.type === 'message') for (const json of notification.value as string[]) onEvent(json);
    })
    .catch((error: Error) => {
      if (error instanceof InvariantError) throw error;
      return { error: error.message };
    });
}
