// How a module that works at a halt of a run (`AtHalt`) talks to the process that has asked for the run.

import { EVENTS, THREAD } from '../../../core/determinism/thread-state.ts';

/** A message to that module. */
export interface Reply {
  readonly reply: unknown;
}

export function isReply(message: unknown): message is Reply {
  return typeof message === 'object' && message !== null && 'reply' in message;
}

let passEvents = () => {};

/** Has all events of the run so far passed on before each message. */
export function sayAfter(pass: () => void): void {
  passEvents = pass;
}

/** Sends a message to the process that has asked for the run. */
export function say(said: unknown): void {
  passEvents();
  process.send!({ said });
}

/** Sends a question, and resolves to the answer. */
export function ask<Answer>(question: unknown): Promise<Answer> {
  // However long somebody thinks about it, the run doesn't hang.
  const signs = setInterval(() => Atomics.add(THREAD.signs, EVENTS, 1), 1_000);
  return new Promise((resolve) => {
    const listener = (message: unknown) => {
      if (!isReply(message)) return;
      clearInterval(signs);
      process.off('message', listener);
      resolve(message.reply as Answer);
    };
    process.on('message', listener);
    say(question);
  });
}
