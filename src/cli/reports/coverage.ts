import { join } from 'node:path';
import type { CoverageReport } from '../../core/code-coverage/report.ts';
import { COVERAGE_FILES, RUN_COVERAGE, writeCoverage } from '../../store/coverage-file.ts';
import type { Store } from '../../store/store.ts';
import type { Terminal } from '../terminal/terminal.ts';

/** Prints the code coverage of `momus test` or `momus replay`, and writes its files to the store. */
export function reportRunCoverage(
  report: CoverageReport,
  store: Store,
  terminal: Terminal,
  { json = false }: { readonly json?: boolean | undefined } = {},
): void {
  const directory = join(store.folder, RUN_COVERAGE);
  writeCoverage(directory, report);
  (json ? terminal.err : terminal.out)(`coverage  ${join(directory, COVERAGE_FILES.data)}`);
}
