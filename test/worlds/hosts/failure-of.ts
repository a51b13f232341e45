import type { History } from '../../../histories/history.ts';
import { FAILED } from '../../../src/core/function-test/run/failure.ts';

/** Why a run of a test has failed; undefined where it hasn't. One that waits in vain or runs out of time throws nothing, and has failed all the same. */
export function failureOf({ history }: { readonly history: History }): string | undefined {
  return [...history].find(({ f }) => f === FAILED)?.error;
}
