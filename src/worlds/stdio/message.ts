import type { MessageBody } from '../../core/world/message-deployment.ts';

/** A Maelstrom message, which is one line of JSON. */
export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: MessageBody;
}

/** Parses a line that a node has written. Returns a description of the protocol violation if it is invalid. */
export function readMessage(line: string): Message | string {
  let message: Partial<Message> | null;
  try {
    message = JSON.parse(line);
  } catch {
    return 'invalid JSON; write log output to stderr';
  }
  if (typeof message !== 'object' || message === null)
    return 'a message must be an object with src, dest and body';
  for (const name of ['src', 'dest'] as const)
    if (typeof message[name] !== 'string') return `"${name}" must be a string that names a node`;
  if (typeof message.body !== 'object' || message.body === null) return '"body" must be an object';
  return message as Message;
}
