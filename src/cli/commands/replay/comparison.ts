import type { Outcome } from '../../../core/spec/outcome.ts';
import { quoted } from '../../../core/spec/quoted.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { grouped } from '../../../core/text/counts.ts';
import { cutToDifference } from '../../../report/layout.ts';
import type { Comparison } from '../../../run/stored-runs/compare-runs.ts';
import type { RecordedRun } from '../../../store/recorded-run.ts';
import { recordedByText } from '../../reports/earlier-release.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { changedCode, runEnvironmentOf, whatChanged } from './what-changed.ts';

/** Results of the replay that the comparison needs. */
interface Replayed extends Outcome {
  /** Whether two runs of the current program are identical. */
  readonly repeats: boolean;
  /** See `OpenedRun`. */
  readonly recordedBy: string | undefined;
}

/** Describes whether a replay matches the recorded run and, if not, where they first diverge and why. */
export function comparisonText(
  compared: Comparison,
  { record, specFile }: RecordedRun,
  resolved: ResolvedSpec,
  replay: Replayed,
  { momus, paint, width }: Terminal,
): string {
  const { repeats, recordedBy } = replay;
  if (compared.same && compared.events === 0)
    return `  ${paint.yellow('?')} ${compared.cutShort ? 'none of its events were stored' : 'the history is empty'}, so there is nothing to compare; momus test --verify-determinism compares the full trace`;
  if (compared.same) {
    const cutShortText = `the run was cut short; the replay agrees with all ${grouped(compared.events)} recorded events`;
    const hash = compared.fingerprint === undefined ? '' : `, fingerprint ${compared.fingerprint}`;
    const sameText = `the same run: ${grouped(compared.events)} events${hash}`;
    return [
      `  ${paint.green('✓')} ${compared.cutShort ? cutShortText : sameText}`,
      ...changedCode(record, runEnvironmentOf(replay)).map((change) => `  ${paint.yellow('!')} ${change}`),
    ].join('\n');
  }
  const { index, recorded = 'has ended', replayed = 'has ended' } = compared.difference;
  const [before, after] = cutToDifference(recorded, replayed, width - 14);
  const cause = recordedBy
    ? recordedByText(recordedBy)
    : whatChanged(record, runEnvironmentOf(replay), resolved.kind === 'function' || resolved.servers);
  const explanation = repeats
    ? `${paint.yellow.bold('! not the same run')}: ${cause}`
    : `${paint.red.bold('✗ not deterministic')}: two runs of the program as it is now differ as well; ${momus} test --spec ${quoted(specFile)} --verify-determinism shows where`;
  return [
    `  ${explanation}`,
    `    the histories diverge at event ${grouped(index)}`,
    `    ${paint.dim('recorded')}  ${before}`,
    `    ${paint.dim('replayed')}  ${after}`,
  ].join('\n');
}
