import type { Verdict } from '../../../checkers/checker.ts';
import { keyLinesOf, mainLineOf } from '../../../checkers/serial/report/trial-report.ts';
import { trialReportIn } from '../../../checkers/serial/serial.ts';
import type { SuiteCase } from './suite-case.ts';

/** The source lines of a failed trial. An alert must be at a file of the repository, so other lines are left out. */
export function sourcePlacesOf(verdicts: readonly Verdict[]): Pick<SuiteCase, 'source'> {
  const report = trialReportIn(verdicts);
  if (report === undefined) return {};
  const places = [mainLineOf(report) ?? [], keyLinesOf(report)]
    .flat()
    .filter(
      ({ file, isInLibrary, excerpt }) => !isInLibrary && excerpt !== undefined && !/^(\.\.)?\//.test(file),
    )
    .map(({ file, line }) => [`${file}:${line}`, { file, line }] as const);
  return { source: [...new Map(places).values()] };
}
