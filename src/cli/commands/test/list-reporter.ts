import type { Validity, Verdict } from '../../../../checkers/checker.ts';
import { SERIAL_CHECKER } from '../../../../checkers/serial/serial.ts';
import { columnAfter, sanitizeName, wrap } from '../../../report/layout.ts';
import { CRASH_POINTS } from '../../../search/crash-points/verdict.ts';
import { blindSpotList, formatManyRuns } from '../../reports/many-runs.ts';
import { showServers } from '../../reports/run-results.ts';
import { showPrinted } from '../../reports/show-printed.ts';
import { siteCoverageOfRuns } from '../../reports/site-coverage.ts';
import { testLine } from '../../reports/test-line.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { ChosenTest } from './chosen-tests.ts';
import { hasTrials, printFindings } from './interleave-reporter.ts';
import type { Reporter, RunFlags } from './run-tests.ts';
import type { FinishedTest } from './test-suite.ts';

/** Maximum number of lines of program output shown per test. */
const MAX_PRINTED = 10;

const isSearchVerdict = ({ checker }: Verdict): boolean =>
  checker === CRASH_POINTS || checker === SERIAL_CHECKER;

/** Reports the function tests of a file: one line for each test, then the failures. */
export function listReporter(tests: readonly ChosenTest[], flags: RunFlags, terminal: Terminal): Reporter {
  const column = columnAfter(tests.map(({ resolved }) => resolved.spec.workload));
  return {
    onStart: () => terminal.out(`${terminal.paint.bold(sanitizeName(tests[0]!.resolved.spec.system))}\n`),
    onTestEnd({ resolved, seeds, results, descriptions }) {
      terminal.out(testLine(resolved.spec.workload, results, seeds.length, column, terminal));
      for (const result of results) {
        const verdict = result.state === 'judged' ? result.outcome.verdicts.find(isSearchVerdict) : undefined;
        const seed = results.length === 1 ? '' : `seed ${result.seed}: `;
        for (const note of verdict?.valid === true ? verdict.notes! : [])
          terminal.out(terminal.paint.dim(wrap(`${seed}${note}`, terminal.width, '    ')));
      }
      for (const text of siteCoverageOfRuns(resolved.spec, results, flags.explore, terminal))
        terminal.out(text);
      // Show the output of only one run, since the output of all seeds would hide the results: that of the first failure, if there is one.
      // Show none for `--explore`, whose runs cannot be replayed from their seeds.
      const judged = results.filter((result) => result.state === 'judged');
      const withVerdict = (valid: Validity) => judged.find(({ outcome }) => outcome.valid === valid);
      const shown = withVerdict(false) ?? withVerdict('unknown') ?? judged[0];
      if (shown !== undefined && !flags.explore)
        showPrinted(shown, MAX_PRINTED, descriptions.replay(shown), terminal);
    },
    onEnd(finished) {
      showServers(
        finished.flatMap(({ results }) => results),
        terminal,
      );
      for (const test of finished) explain(test, terminal);
    },
  };
}

/** Prints why a test failed and how to replay it, or the blind spots of a test that passed. */
function explain(test: FinishedTest, terminal: Terminal): void {
  const { resolved, seeds, results, descriptions } = test;
  const blindSpots = blindSpotList(results, terminal);
  // The test's summary line already says that it was stopped.
  const ended = results.filter(({ state }) => state !== 'stopped');
  const isValid = ended.every((result) => result.state === 'judged' && result.outcome.valid === true);
  if (isValid && blindSpots === '') return;
  terminal.out(`\n${terminal.paint.bold(sanitizeName(resolved.spec.workload))}`);
  if (results.some(hasTrials)) printFindings(test, terminal);
  else terminal.out(isValid ? blindSpots : formatManyRuns(results, seeds.length, descriptions, terminal));
}
