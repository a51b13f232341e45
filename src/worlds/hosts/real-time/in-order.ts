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
 * Orders the messages and lines that programs have sent. Lines have no timestamps, so if several programs wrote since
 * the last poll, their order is unknown. Invocations then get the earliest possible time and completions the latest.
 * Checkers treat the operations as concurrent, which avoids false positives.
 */
export function inOrder(
  sent: readonly (ProgramMessage | ProgramLine)[],
  recorder: Pick<MessageRecorder, 'read'>,
): TimedMessage[] {
  const received = sent.flatMap((item): (TimedMessage & { readonly since?: Nanos })[] => {
    if ('message' in item) return [{ ...item, message: item.message as Message }];
    const { program, since, at, line } = item;
    const message = recorder.read(program, program.name, line);
    if (message === null) return [];
    return [{ program, at, message, ...('asked' in message && { since }) }];
  });
  const isOrderKnown =
    sent.every((item) => 'message' in item) || new Set(sent.map(({ program }) => program)).size === 1;
  if (isOrderKnown) return received;
  return received
    .map(({ since, ...item }) => ({ ...item, at: since ?? item.at }))
    .sort((a, b) => a.at - b.at);
}
