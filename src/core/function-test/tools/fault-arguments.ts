import type { UnsyncedFate } from '../../faults/fault.ts';
import { didYouMean } from '../../text/did-you-mean.ts';
import { MisuseError } from './options.ts';
import { shown } from './promises.ts';

/** The fates of unsynced writes. */
export const FATES: readonly string[] = Object.keys({
  lost: 0,
  prefix: 0,
  torn: 0,
  subset: 0,
} satisfies Record<UnsyncedFate, 0>);

/** Rejects arguments that `call` would ignore. A caller may pass on an optional argument that it did not get. */
export function refuseMore(call: string, rest: readonly unknown[]): void {
  const extra = rest.find((argument) => argument !== undefined);
  if (extra !== undefined) throw new MisuseError(`${call}: unexpected argument ${described(extra)}`);
}

/** Rejects an optional argument that is not one of `choices`. */
export function refuseOther(call: string, what: string, given: unknown, choices: readonly string[]): void {
  if (given === undefined || given === null || choices.includes(given as string)) return;
  const [inner] = typeof given === 'object' ? Object.values(given) : [given];
  const hint = typeof inner === 'string' ? didYouMean(inner, choices) : '';
  const all = choices.map((choice) => `'${choice}'`).join(', ');
  throw new MisuseError(`${call}: ${what} must be one of ${all}; got ${described(given)}${hint}`);
}

/** Rejects host names that are not strings, such as a host object or a list. */
export function refuseNonNames(call: string, ...names: readonly unknown[]): void {
  const wrong = names.find((name) => name !== undefined && typeof name !== 'string');
  if (wrong !== undefined)
    throw new MisuseError(
      `${call}: expected the name of a host; got ${Array.isArray(wrong) ? 'a list' : typeof wrong}`,
    );
}

function described(given: unknown): string {
  return typeof given === 'string' ? `'${given}'` : shown(given);
}
