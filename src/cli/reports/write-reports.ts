import { appendFileSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { annotations, LARGEST_SUMMARY, stepSummary } from '../../report/formats/github.ts';
import { junit } from '../../report/formats/junit.ts';
import { sarif } from '../../report/formats/sarif.ts';
import type { Suite } from '../../report/formats/suite-case.ts';
import { VERSION } from '../../version.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { withWriteErrors } from './report-file.ts';

/** The requested report files. */
export interface ReportFlags {
  readonly junit?: string;
  readonly sarif?: string;
}

/** Writes the requested machine-readable reports and, in a GitHub workflow, annotations and a step summary. */
export function writeReports(suite: Suite, flags: ReportFlags, terminal: Terminal): void {
  if (process.env.GITHUB_ACTIONS === 'true')
    for (const line of annotations(suite)) terminal.out(line, 'command');
  const summary = process.env.GITHUB_STEP_SUMMARY;
  if (summary)
    withWriteErrors('GITHUB_STEP_SUMMARY', summary, () => {
      // The step may have written to the file before, so subtract its size from the limit.
      const size = statSync(summary, { throwIfNoEntry: false })?.size ?? 0;
      appendFileSync(summary, stepSummary(suite, LARGEST_SUMMARY - size));
    });
  if (flags.junit !== undefined) write('--junit', flags.junit, junit(suite));
  if (flags.sarif !== undefined) write('--sarif', flags.sarif, sarif(suite, VERSION));
}

function write(flag: string, file: string, text: string): void {
  withWriteErrors(flag, file, () => {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  });
}
