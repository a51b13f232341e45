import { isSocket, type Socket } from '../../descriptors/socket.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { type Outcome, PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';
import { type Identity, identityOf } from '../../kernel/users/credentials.ts';
import type { Handler } from '../handler.ts';

/**
 * Builds the handler of a call whose first argument is a socket. All sockets are emulated, so any other descriptor is passed to the real
 * kernel, which reports the error.
 */
export const ofSocket =
  (act: (thread: Thread, socket: Socket) => Outcome): Handler =>
  (thread) => {
    const socket = thread.description;
    if (socket === undefined) return PASS_THROUGH;
    return isSocket(socket) ? act(thread, socket) : ERRNO.ENOTSOCK;
  };

/** The effective identity of the process that creates a socket. */
export function creatorOf({ process: { id }, credentials }: Thread): Identity {
  return identityOf({ id, credentials }, 'effective');
}
