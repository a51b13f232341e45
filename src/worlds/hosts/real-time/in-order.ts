import type { MessageRecorder } from '../../../core/function-test/program-messages/message-recorder.ts';
import type { Message } from '../../../core/function-test/program-messages/messages.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { ProgramLine, ProgramMessage, StartedProgram } from '../../local/hosts/program-messages.ts';

interface TimedMessage {
  readonly program: StartedProgram;
  readonly at: Nanos;
  readonly message: Message;
}

/**
 * Puts what programs have sent in an order. Lines have no time: of those that several programs have written since the last look nobody knows which was first.
 * So operations begin as early as they can have begun and end as late: checkers then take them for concurrent, and find no violation that is none.
 */
export function inOrder(
  sent: readonly (ProgramMessage | ProgramLine)[],
  recorder: Pick<MessageRecorder, 'read'>,
): TimedMessage[] {
  const received = sent.flatMap((one): (TimedMessage & { readonly since?: Nanos })[] => {
    if ('message' in one) return [{ ...one, message: one.message as Message }];
    const { program, since, at, line } = one;
    const message = recorder.read(program, program.name, line);
    if (message === null) return [];
    return [{ program, at, message, ...('asked' in message && { since }) }];
  });
  const isClear =
    sent.every((one) => 'message' in one) || new Set(sent.map(({ program }) => program)).size === 1;
  if (isClear) return received;
  return received.map(({ since, ...one }) => ({ ...one, at: since ?? one.at })).sort((a, b) => a.at - b.at);
}
