import type { Anomaly, Verdict } from '../../../checkers/checker.ts';
import type { Op } from '../../../histories/op.ts';
import { printable } from '../../core/text/in-quotes.ts';
import { CORRUPTION, type IntegrityResult, type World } from '../../core/world/world.ts';
import type { Monitor } from './monitor.ts';

export interface Integrity extends Required<Pick<Monitor, 'afterFinale' | 'onEvent'>> {
  /** Whether a final check has found a violation. */
  hasFailed(): boolean;
  /** Repeats the checks that could not be completed, for example because a replica was still catching up. */
  retry(): Promise<void>;
  verdicts(): Verdict[];
}

/**
 * Runs the integrity checks of a world's servers after the final reads, and collects the corruption that maintenance operations report.
 * The results of the final checks are not part of the history.
 */
export function integrityOf({ checkIntegrity }: World): Integrity {
  let results: readonly IntegrityResult[] | undefined;
  const corruptions: Op[] = [];
  return {
    async afterFinale() {
      results = await checkIntegrity?.();
    },
    hasFailed: () => results?.some(({ violation }) => violation !== undefined) === true,
    async retry() {
      if (!results?.some(({ error }) => error !== undefined)) return;
      const later = await checkIntegrity!();
      results = results.map((result, i) => (result.error === undefined ? result : later[i]!));
    },
    onEvent(event) {
      if (event.f === CORRUPTION) corruptions.push(event);
    },
    verdicts: () =>
      results === undefined && corruptions.length === 0 ? [] : [integrityVerdict(results ?? [], corruptions)],
  };
}

function anomalyOf({ index, node, value }: Op): Anomaly {
  const { operation, description } = value as { readonly operation: string; readonly description: string };
  const message = printable(`The operation "${operation}" on ${node} found corrupt data: ${description}`);
  return { kind: 'corrupt-state', message, ops: [index], error: description };
}

/** A finding is a violation, and a check that could not be completed is a blind spot. */
export function integrityVerdict(
  results: readonly IntegrityResult[],
  corruptions: readonly Op[] = [],
): Verdict {
  const failed = results.flatMap(({ name, violation, hasDiverged }) =>
    violation === undefined
      ? []
      : [
          {
            kind: hasDiverged ? 'diverged' : 'corrupt-state',
            subtype: name,
            message: printable(`The integrity check "${name}" failed: ${violation}`),
            ops: [],
            error: violation,
          },
        ],
  );
  const vacuous = results.flatMap(({ name, error }) =>
    error === undefined ? [] : [printable(`the integrity check "${name}" could not be completed: ${error}`)],
  );
  const anomalies = [...corruptions.map(anomalyOf), ...failed];
  const counts = { passed: results.length - failed.length - vacuous.length };
  return { checker: 'integrity', valid: anomalies.length === 0, anomalies, counts, vacuous };
}
