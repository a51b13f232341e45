import { basename } from 'node:path';
import { z } from 'zod';
import type { Note } from '../run/recording.ts';
import { invariantNote } from './invariant-note.ts';

/**
 * An assertion in the format that all Antithesis SDKs write. See `src/antithesis/_assertinfo.py` in
 * antithesishq/antithesis-sdk-python and `assert/assert.go` in antithesishq/antithesis-sdk-go.
 */
const ASSERTION = z.object({
  /** False for a catalogue entry, generated at build time, which only declares that the assertion exists. */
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

/** SDK metadata and search guidance are ignored. Guidance always comes with an assertion, which has all that Momus needs. */
const IGNORED_KINDS: readonly string[] = ['antithesis_sdk', 'antithesis_guidance'];

/**
 * An assertion that the Go SDK (0.8 and later) fails about its own build, because Antithesis needs cgo to measure coverage. It says
 * nothing about the program.
 */
const BUILT_WITH_CGO = 'Go application under test compiled with CGO enabled';

/** Parses a line from an Antithesis SDK, which is an object with one field. Returns null for lines that are ignored. */
export function readAntithesisLine(kind: string, payload: unknown): Note | null {
  if (IGNORED_KINDS.includes(kind)) return null;
  if (kind !== 'antithesis_assert') {
    const event = kind === 'antithesis_setup' ? SETUP_COMPLETE : kind;
    return { f: 'event', value: { event, details: payload } };
  }
  const parsed = ASSERTION.safeParse(payload);
  if (!parsed.success) throw new Error(z.prettifyError(parsed.error).replaceAll(/\s+/g, ' '));
  const { hit, must_hit, assert_type, message, condition, location, details } = parsed.data;
  if ((!hit && !must_hit) || message === BUILT_WITH_CGO) return null;
  const reachability = must_hit ? 'reachable' : 'unreachable';
  const promise = assert_type === 'reachability' ? reachability : assert_type;
  // The condition of `unreachable` is true in some SDKs and false in others.
  const holds = !hit ? null : assert_type === 'reachability' ? must_hit : condition;
  const hasLocation = location != null && location.file !== '';
  return invariantNote(promise, message, {
    holds,
    details: isEmpty(details) ? undefined : details,
    at: hasLocation ? `${basename(location.file)}:${location.begin_line}` : undefined,
  });
}

function isEmpty(details: unknown): boolean {
  return details === null || (typeof details === 'object' && Object.keys(details).length === 0);
}
