import { type Frame, framesOf } from '../../core/errors/stack-frames.ts';
import { thrownBy } from '../../core/errors/thrown.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { placeText } from '../../core/text/place.ts';
import { EXIT } from '../exit-codes.ts';
import type { Terminal } from './terminal.ts';

/**
 * Reports errors and exits in user modules outside any run, so that they are not mistaken for verdicts. Otherwise an
 * uncaught exception would exit with 1 (a violation), and `process.exit(0)` with 0 (valid).
 */
export function reportWhatHappensOutsideRuns(terminal: Terminal): void {
  const end = process.exit.bind(process);
  const refuse = (text: string, place: Frame | undefined): never => {
    const where = place === undefined ? '' : `${placeText(place.file, place.line, place.column)}: `;
    terminal.err(`${terminal.paintErr.red('momus:')} ${where}${text}, outside of any run`);
    return end(place === undefined ? EXIT.crash : EXIT.usage);
  };
  process.exit = (code) => {
    const place = ownFrame(new Error().stack, '');
    if (place === undefined) return end(code);
    return refuse(`process.exit(${code ?? ''}) was called`, place);
  };
  // This also receives unhandled rejections.
  process.on('uncaughtException', (error: unknown) => {
    if (error instanceof InvariantError) {
      terminal.err(`${terminal.paintErr.red('momus:')} ${error.message}`);
      end(EXIT.crash);
    }
    const { error: what } = thrownBy(error);
    const place = error instanceof Error ? ownFrame(error.stack, error.message) : undefined;
    if (place === undefined && error instanceof Error) terminal.err(error.stack ?? '');
    refuse(`${what} was thrown`, place);
  });
}

function ownFrame(stack = '', message: string): Frame | undefined {
  return framesOf(stack, message).find(({ of }) => of === 'user');
}
