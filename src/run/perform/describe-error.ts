import { HistoryFileError } from '../../../histories/history-file-error.ts';
import { errorMessage } from '../../core/controller/settle.ts';
import { isDiskError, MachineError } from '../../core/errors/machine-error.ts';
import { StartError } from '../../core/errors/start-error.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import { ProtocolError } from '../../core/world/message-deployment.ts';

/** Whether an error is the user's mistake, so that its message is enough. */
export function isUserError(error: unknown): error is UsageError | HistoryFileError {
  return error instanceof UsageError || error instanceof HistoryFileError;
}

/** The cause of a crashed run: the user's test, the servers, too little memory (`machine`), a full disk, or a bug in Momus. */
export type Blame = 'user' | 'servers' | 'machine' | 'disk' | 'momus';

export function blameOf(error: unknown): Blame {
  if (isDiskError(error)) return 'disk';
  if (error instanceof MachineError) return 'machine';
  if (isUserError(error)) return 'user';
  return error instanceof StartError || error instanceof ProtocolError ? 'servers' : 'momus';
}

/** Formats an error: its message, plus the stack and causes if it is a bug in Momus. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return errorMessage(error);
  if (blameOf(error) !== 'momus' || error instanceof InvariantError) return error.message;
  const cause = error.cause === undefined ? '' : `\ncaused by: ${describeError(error.cause)}`;
  return `${error.stack ?? error.message}${cause}`;
}
