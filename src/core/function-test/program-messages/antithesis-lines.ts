import { basename } from 'node:path';
import { z } from 'zod';
import type { Note } from '../run/recording.ts';
import { promiseNote } from './promise-note.ts';

/**
 * An assertion, as all SDKs write it: `src/antithesis/_assertinfo.py` in antithesishq/antithesis-sdk-python, `assert/assert.go` in
 * antithesishq/antithesis-sdk-go.
 */
const ASSERTION = z.object({
  /** False: it stands in the code, by a catalogue that was made when the program was built. */
  hit: z.boolean(),
  must_hit: z.boolean(),
  assert_type: z.enum(['always', 'sometimes', 'reachability']),
  message: z.string().min(1),
  condition: z.boolean(),
  location: z.object({ file: z.string(), begin_line: z.number() }).nullish(),
  details: z.unknown().optional(),
});

/** The event by which a system reports that testing may begin. */
export const SETUP_COMPLETE = 'setup complete';

/** Lines about the SDK itself, and hints for a search that Antithesis makes: each comes with an assertion, which says all that counts here. */
const WITHOUT_MEANING: readonly string[] = ['antithesis_sdk', 'antithesis_guidance'];

/** Reads a line of Antithesis' SDKs, which is an object with one field. Null: it says nothing about the system. */
export function readAntithesisLine(kind: string, said: unknown): Note | null {
  if (WITHOUT_MEANING.includes(kind)) return null;
  if (kind !== 'antithesis_assert') {
    const event = kind === 'antithesis_setup' ? SETUP_COMPLETE : kind;
    return { f: 'event', value: { event, details: said } };
  }
  const parsed = ASSERTION.safeParse(said);
  if (!parsed.success) throw new Error(z.prettifyError(parsed.error).replaceAll(/\s+/g, ' '));
  const { hit, must_hit, assert_type, message, condition, location, details } = parsed.data;
  if (!hit && !must_hit) return null;
  const reachability = must_hit ? 'reachable' : 'unreachable';
  const promise = assert_type === 'reachability' ? reachability : assert_type;
  // The condition of `unreachable` is true in some SDKs and false in others.
  const holds = !hit ? null : assert_type === 'reachability' ? must_hit : condition;
  const hasPlace = location != null && location.file !== '';
  return promiseNote(promise, message, {
    ...{ holds, details: isEmpty(details) ? undefined : details },
    at: hasPlace ? `${basename(location.file)}:${location.begin_line}` : undefined,
  });
}

function isEmpty(details: unknown): boolean {
  return details === null || (typeof details === 'object' && Object.keys(details).length === 0);
}
