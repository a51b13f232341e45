import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { printable } from '../../../../histories/text/printable.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { formatSpec } from '../../../core/spec/file/format.ts';
import type { PastFailure } from '../../../core/spec/past-failure.ts';
import { quoted } from '../../../core/spec/quoted.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { commandForRun } from '../../../report/record/commands.ts';
import { writeAtomically } from '../../../store/atomic-write.ts';
import { withWriteErrors } from '../../reports/report-file.ts';

/** The start of the first line of a file whose search has not finished. */
const UNFINISHED_PREFIX = '# not yet the smallest test: ';

/**
 * The output file of `momus shrink`. It is rewritten whenever a smaller test is found, so a killed search loses only the
 * work since the last write.
 */
export class SmallestFile {
  readonly file: string;
  /** The command that resumes the search from this file. */
  readonly resumeCommand: string;
  isWritten = false;

  /** Throws a `UsageError` if the file exists, unless the user named it explicitly (`isNamed`). */
  constructor(file: string, isNamed: boolean, momus: string) {
    this.file = file;
    this.resumeCommand = `${commandForRun('shrink', { momus, run: file })} --to ${quoted(file)}`;
    if (isNamed || !existsSync(file)) return;
    const unfinished = isUnfinished(file) ? `; ${this.resumeCommand} continues from it` : '';
    throw new UsageError(
      `${file} exists; name another file with --to, or name this one with --to to overwrite it${unfinished}`,
    );
  }

  /** Writes a failing test. `isFinal` means that the search has finished. */
  keep(spec: TestSpec, past: PastFailure, isFinal: boolean): void {
    const text = formatSpec(spec, past);
    withWriteErrors('--to', this.file, () =>
      writeAtomically(
        this.file,
        isFinal ? text : `${UNFINISHED_PREFIX}${printable(this.resumeCommand)}\n${text}`,
      ),
    );
    this.isWritten = true;
  }
}

function isUnfinished(file: string): boolean {
  const handle = openSync(file, 'r');
  try {
    const prefix = Buffer.alloc(UNFINISHED_PREFIX.length);
    return prefix.toString('utf8', 0, readSync(handle, prefix)) === UNFINISHED_PREFIX;
  } finally {
    closeSync(handle);
  }
}
