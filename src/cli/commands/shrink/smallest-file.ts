import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { printable } from '../../../../histories/text/printable.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { formatSpec } from '../../../core/spec/file/format.ts';
import { quoted } from '../../../core/spec/quoted.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { ofRun } from '../../../report/record/commands.ts';
import { writeAtomically } from '../../../store/atomic-write.ts';
import { writing } from '../../reports/report-file.ts';

/** The first line of a file whose test may still be made smaller. */
const UNFINISHED = '# not yet the smallest test: ';

/**
 * The output file of `momus shrink`. It is rewritten whenever a smaller test is found, so a search that is killed loses
 * only the work since then.
 */
export class SmallestFile {
  readonly file: string;
  /** The command that resumes the search from this file. */
  readonly goOn: string;
  isWritten = false;

  /** Throws a `UsageError` if the file exists, unless the user named it explicitly (`isNamed`). */
  constructor(file: string, isNamed: boolean, momus: string) {
    this.file = file;
    this.goOn = `${ofRun('shrink', { momus, run: file })} --to ${quoted(file)}`;
    if (isNamed || !existsSync(file)) return;
    const unfinished = isUnfinished(file) ? `; ${this.goOn} continues from it` : '';
    throw new UsageError(
      `${file} exists; use --to to choose another file, or to overwrite this one${unfinished}`,
    );
  }

  /** Writes a test that fails with `anomalies`. `isLast` means that the search has finished. */
  keep(spec: TestSpec, anomalies: readonly string[], isLast: boolean): void {
    const text = formatSpec(spec, { anomalies });
    writing('--to', this.file, () =>
      writeAtomically(this.file, isLast ? text : `${UNFINISHED}${printable(this.goOn)}\n${text}`),
    );
    this.isWritten = true;
  }
}

function isUnfinished(file: string): boolean {
  const handle = openSync(file, 'r');
  try {
    const begin = Buffer.alloc(UNFINISHED.length);
    return begin.toString('utf8', 0, readSync(handle, begin)) === UNFINISHED;
  } finally {
    closeSync(handle);
  }
}
