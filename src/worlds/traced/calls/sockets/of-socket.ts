import { isSocket, type Socket } from '../../descriptors/socket.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { type Outcome, PASS_THROUGH, type Thread } from '../../kernel/kernel.ts';
import { type Identity, identityOf } from '../../kernel/users/credentials.ts';
import type { Handler } from '../handler.ts';

/**
 * Makes the handler of a call on a socket, whose descriptor is the first argument. All sockets are simulated, so the real kernel
 * fails the call for a descriptor of its own.
 */
export const ofSocket =
  (act: (thread: Thread, socket: Socket) => Outcome): Handler =>
  (thread) => {
    const socket = thread.description;
    if (socket === undefined) return PASS_THROUGH;
    return isSocket(socket) ? act(thread, socket) : ERRNO.ENOTSOCK;
  };

/** The process that makes a socket, and as whom. */
export function makerOf({ process: { id }, credentials }: Thread): Identity {
  return identityOf({ id, credentials }, 'effective');
}
