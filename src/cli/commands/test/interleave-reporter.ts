import { blindSpotsIn } from '../../../../checkers/blind-spot.ts';
import { printable } from '../../../../histories/text/printable.ts';
import { counted } from '../../../core/text/counts.ts';
import { formatFullReport } from '../../../report/judged-run.ts';
import { cut, sanitizeName, table, wrap } from '../../../report/layout.ts';
import { type RunResult, withFurther } from '../../../run/pool/run-task.ts';
import { titleOf } from '../../../run/trials/title.ts';
import { suggestionFor } from '../../../search/interleave/suggestions.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { FinishedTest } from './test-suite.ts';

/** The most findings that are shown in full. Each is stored, and has a row in the table. */
const MAX_SHOWN = 5;

/** Whether a result is a search of interleavings with findings. */
export function hasTrials(result: RunResult): boolean {
  if (result.state !== 'judged') return false;
  // A suite with a failing test has been searched all the same. Its failure is stored as a plain run.
  const isFailedSuite = result.searched?.valid === true && result.further !== undefined;
  return (
    isFailedSuite ||
    withFurther([result]).some((one) => one.state === 'judged' && one.outcome.spec.trial !== undefined)
  );
}

/** Prints the distinct findings of a test's searches, the most important first and known findings only in the list, and then what the searches have covered. */
export function printFindings(
  { results, descriptions: { record, replay }, isKnown = () => false }: FinishedTest,
  terminal: Terminal,
): void {
  const { out, paint, width } = terminal;
  const findings = withFurther(results)
    .filter(
      (result) => result.state === 'crashed' || (result.state === 'judged' && result.outcome.valid !== true),
    )
    .filter(
      (result, i, all) =>
        all.findIndex(
          (other) => lineOf(other, true) === lineOf(result, true) && isKnown(other) === isKnown(result),
        ) === i,
    )
    .sort((a, b) => Number(isKnown(a)) - Number(isKnown(b)));
  const outcomes = findings.flatMap((result) => (result.state === 'judged' ? [result.outcome] : []));
  const isAmbiguous = (result: RunResult) =>
    findings.some((other) => other !== result && lineOf(other) === lineOf(result));
  for (const [i, result] of findings
    .filter((result) => !isKnown(result))
    .slice(0, MAX_SHOWN)
    .entries()) {
    const report = result.state === 'judged' ? formatFullReport(record(result), terminal) : lineOf(result);
    out(`${paint.bold(`finding ${i + 1} of ${findings.length}`)}  ${report}\n`);
    const suggestion = result.state === 'judged' ? suggestionFor(result.outcome, outcomes) : [];
    if (suggestion.length > 0) out(`${suggestion.map((line) => `  ${printable(line)}`).join('\n')}\n`);
  }
  const rows = findings.flatMap((result, i) => [
    [
      `  ${i + 1}`,
      cut(
        sanitizeName(`${isKnown(result) ? 'known ' : ''}${lineOf(result, isAmbiguous(result))}`),
        width - 6,
      ),
    ],
    ['', paint.dim(replay(result))],
  ]);
  out(`${paint.red.bold(`✗ ${counted(findings.length, 'finding')}`)}\n${table(rows)}\n`);
  for (const result of results) {
    const { searched } = result.state === 'judged' ? result : { searched: undefined };
    const lines =
      searched === undefined
        ? []
        : [...(searched.notes ?? []), ...blindSpotsIn(searched).map(({ text }) => text)];
    for (const line of lines)
      out(paint.dim(wrap(`${results.length > 1 ? `seed ${result.seed}: ` : ''}${line}`, width, '  ')));
  }
}

function lineOf(result: RunResult, isSpecific = false): string {
  if (result.state !== 'judged')
    return result.state === 'crashed' ? `no verdict: ${result.error}` : 'stopped';
  return titleOf(result.outcome, isSpecific);
}
