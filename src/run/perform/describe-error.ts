import { HistoryFileError } from '../../../histories/history-file-error.ts';
import { errorMessage } from '../../core/controller/settle.ts';
import { StartError } from '../../core/errors/start-error.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { ProtocolError } from '../../core/world/message-deployment.ts';

/** Whether an error is a mistake of the user's, so that its message is all they need. */
export function isUsage(error: unknown): error is UsageError | HistoryFileError {
  return error instanceof UsageError || error instanceof HistoryFileError;
}

/**
 * The cause of a crashed run: a mistake in the user's test, the servers, too little memory (`machine`), a disk that takes nothing more, or a fault
 * of Momus.
 */
export type Blame = 'user' | 'servers' | 'machine' | 'disk' | 'momus';

export function blameOf(error: unknown): Blame {
  if (isOfDisk(error)) return 'disk';
  if (isUsage(error)) return 'user';
  return error instanceof StartError || error instanceof ProtocolError ? 'servers' : 'momus';
}

/** The text of an error: its message, and for faults of Momus also the stack and the causes. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return errorMessage(error);
  if (blameOf(error) !== 'momus' || error instanceof InvariantError) return error.message;
  const cause = error.cause === undefined ? '' : `\ncaused by: ${describeError(error.cause)}`;
  return `${error.stack ?? error.message}${cause}`;
}

/** Number of causes that are followed, because an error may be its own cause. */
const MAX_CAUSES = 5;

/** Error codes of a real disk that takes nothing more. */
const DISK_CODES: readonly unknown[] = ['ENOSPC', 'EDQUOT', 'EROFS'];

/** Whether the disk of this machine failed. Errors of a simulated disk have the same codes, but no system call. */
function isOfDisk(error: unknown, causes = MAX_CAUSES): boolean {
  if (!(error instanceof Error) || causes < 0) return false;
  const { code, syscall } = error as NodeJS.ErrnoException;
  return (syscall !== undefined && DISK_CODES.includes(code)) || isOfDisk(error.cause, causes - 1);
}
