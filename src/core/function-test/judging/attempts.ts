import { CommonErrors } from '../../../../checkers/any-run/common-errors.ts';
import { mostlyFailed } from '../../../../checkers/any-run/mostly-failed.ts';
import { LEAST_SHARE } from '../../../../checkers/any-run/successes.ts';
import { blindSpot, blindSpotVerdictFields } from '../../../../checkers/blind-spot.ts';
import type { BlindSpot, Checker, Verdict } from '../../../../checkers/checker.ts';
import type { History } from '../../../../histories/history.ts';
import { INVOKE, NEMESIS, OK } from '../../../../histories/op.ts';
import { UNFINISHED } from '../tools/clients.ts';

/**
 * Checks that enough operations succeeded. If none did, the verdict is `unknown`, or only a blind spot with
 * `lenient`. A low success rate is a blind spot, and so are clients or faults that the test did not await.
 * `refused` says why a connection was last refused.
 */
export function attempts(refused: string | undefined, lenient = false): Checker {
  return {
    name: 'attempts',
    about: 'answers unknown if no operation succeeded, and reports clients and faults that were not awaited',
    check: (history) => checkAttempts(history, refused, lenient),
  };
}

function checkAttempts(history: History, refused: string | undefined, lenient: boolean): Verdict {
  const errors = new CommonErrors();
  const unfinished = new Set<string>();
  let operations = 0;
  let ok = 0;
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] === NEMESIS) {
      if (history.fName(i) === UNFINISHED)
        unfinished.add((history.value(i) as { readonly what: string }).what);
    } else if (history.type[i] === INVOKE && history.pair[i]! >= 0) {
      operations++;
      if (history.type[history.pair[i]!] === OK) ok++;
      else errors.add(history, i);
    }
  }
  const pending = [...unfinished].map((what) =>
    blindSpot('pending-work', `the test ended before its ${what}, which it did not await`),
  );
  const verdictWith = (...spots: readonly BlindSpot[]): Verdict => ({
    checker: 'attempts',
    valid: true,
    anomalies: [],
    counts: { operations, ok },
    ...blindSpotVerdictFields([...pending, ...spots]),
  });
  if (ok >= LEAST_SHARE * operations) return verdictWith(...mostlyFailed(history));
  const [[topError], ...otherErrors] = errors.sorted as [[string, number], ...[string, number][]];
  if (ok > 0) {
    const lowRateText = `only ${ok} of ${operations} operations succeeded; most often the error was "${topError}"`;
    return verdictWith(blindSpot('failed-operations', lowRateText));
  }
  const refusalNote = topError === 'ECONNREFUSED' && refused !== undefined ? ` (${refused})` : '';
  const noSuccessText = `no operation succeeded: ${otherErrors.length === 0 ? topError : errors.describe()}${refusalNote}`;
  return lenient
    ? verdictWith(blindSpot('failed-operations', noSuccessText))
    : { ...verdictWith(), valid: 'unknown', reason: noSuccessText };
}
