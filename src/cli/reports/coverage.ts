// Writes the files of a coverage report, and prints the coverage of `momus test` and `momus replay`.
import { join } from 'node:path';
import type { CoverageReport } from '../../core/code-coverage/report.ts';
import type { Sources } from '../../core/code-coverage/sources.ts';
import { removeFile } from '../../core/runtime/remove.ts';
import { lcovOf } from '../../report/coverage/lcov.ts';
import { pathOf, sourcesOf } from '../../report/coverage/source-files.ts';
import { type CoverageSummary, currentFilesOf, summaryOf } from '../../report/coverage/summary.ts';
import { formatSummary } from '../../report/coverage/summary-text.ts';
import { commandForRun } from '../../report/record/commands.ts';
import { writeAtomically } from '../../store/atomic-write.ts';
import { COVERAGE_FILES, RUN_COVERAGE, writeCoverage } from '../../store/coverage-file.ts';
import type { Store } from '../../store/store.ts';
import { coveragePage } from '../pages/coverage.ts';
import { fileLinks, type Links } from '../pages/links.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** The `coverage` of `--json`: the summary with this machine's source paths, and the files that were written. */
export interface WrittenCoverage extends CoverageSummary {
  readonly page?: string | undefined;
  readonly lcov?: string | undefined;
}

interface Destination {
  readonly store: Store;
  readonly directory: string;
  /** The links of the page, or undefined to write no page. */
  readonly links: Links | undefined;
}

/** Writes `lcov.info` and the page, and removes outdated ones. An error does not change the verdict. */
export function writeCoverageFiles(
  report: CoverageReport,
  { store, directory, links }: Destination,
  { momus, err, paintErr }: Terminal,
): WrittenCoverage {
  const sources = sourcesOf(report);
  const write = (name: string, content: () => string | undefined) => {
    const path = join(directory, name);
    try {
      const text = report.programs.length > 0 && content();
      if (!text) return void removeFile(path);
      writeAtomically(path, text);
      return path;
    } catch (error) {
      return void err(paintErr.yellow(`no ${name}: ${(error as Error).message}`));
    }
  };
  const replay = commandForRun('replay', { momus, run: 'RUN', store: store.named });
  return {
    ...locatedSummaryOf(report, sources),
    page: write(
      COVERAGE_FILES.page,
      () => links && coveragePage({ store: store.folder, links }, report, sources, replay),
    ),
    lcov: write(COVERAGE_FILES.lcov, () => lcovOf(currentFilesOf(report), sources)),
  };
}

/** The summary, with the paths that an editor in the project opens. */
export function locatedSummaryOf(report: CoverageReport, sources: Sources): CoverageSummary {
  const summary = summaryOf(report);
  const regions = summary.regions.map((region) => ({ ...region, file: pathOf(region.file, sources) }));
  return { ...summary, regions };
}

/** A line for each file that was written. */
export function coveragePaths({ page, lcov }: WrittenCoverage): string[] {
  return Object.entries({ coverage: page, lcov }).flatMap(([label, path]) =>
    path ? `${label}  ${path}` : [],
  );
}

/** Writes the code coverage of `momus test` or `momus replay` to the store, and prints it unless the output is JSON. */
export function reportRunCoverage(
  report: CoverageReport,
  store: Store,
  terminal: Terminal,
  { json = false, hasPage = true }: { readonly json?: boolean | undefined; readonly hasPage?: boolean },
): WrittenCoverage {
  const directory = join(store.folder, RUN_COVERAGE);
  writeCoverage(directory, report);
  const links = hasPage ? { ...fileLinks('', 1), home: `./${COVERAGE_FILES.page}` } : undefined;
  const written = writeCoverageFiles(report, { store, directory, links }, terminal);
  const paths = coveragePaths(written).map((line) => `  ${line}`);
  if (!json) terminal.out(['', formatSummary(written, terminal), ...paths].join('\n'));
  return written;
}
