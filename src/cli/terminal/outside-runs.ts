import { type Frame, framesOf } from '../../core/errors/stack-frames.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { placeText } from '../../core/text/place.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import type { Terminal } from './terminal.ts';

/**
 * Handles uncaught exceptions and `process.exit` calls from user modules outside any run, so that they are not mistaken
 * for verdicts. Otherwise an uncaught exception would exit with code 1 (a violation), and `process.exit(0)` with code 0
 * (valid).
 */
export function handleErrorsOutsideRuns(terminal: Terminal): void {
  const realExit = process.exit.bind(process);
  const reportAndExit = (text: string, frame: Frame | undefined): never => {
    const location = frame === undefined ? '' : `${placeText(frame.file, frame.line, frame.column)}: `;
    terminal.err(`${terminal.paintErr.red('momus:')} ${location}${text}, outside of any run`);
    return realExit(frame === undefined ? EXIT.crash : EXIT.usage);
  };
  process.exit = (code) => {
    const frame = userFrame(new Error().stack, '');
    if (frame === undefined) return realExit(code);
    return reportAndExit(`process.exit(${code ?? ''}) was called`, frame);
  };
  // This also receives unhandled rejections.
  process.on('uncaughtException', (error: unknown) => {
    if (error instanceof InvariantError) {
      terminal.err(`${terminal.paintErr.red('momus:')} ${error.message}`);
      realExit(EXIT.crash);
    }
    const { error: description } = thrownBy(error);
    const frame = error instanceof Error ? userFrame(error.stack, error.message) : undefined;
    if (frame === undefined && error instanceof Error) terminal.err(error.stack ?? '');
    reportAndExit(`${description} was thrown`, frame);
  });
}

/** Returns the innermost stack frame in the user's code. */
function userFrame(stack = '', message: string): Frame | undefined {
  return framesOf(stack, message).find(({ of }) => of === 'user');
}
