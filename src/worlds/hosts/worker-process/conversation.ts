// Messaging between the parent process and a module that runs while a run is halted (`HaltCallback`).

import { EVENTS, outside, THREAD } from '../../../core/determinism/thread-state.ts';
import type { Notification, ParentMessage } from './protocol.ts';

let flushEvents = () => {};

/** Sets the function that sends the run's buffered events. It is called before each message, so that the parent sees both in order. */
export function flushBeforeMessages(flush: () => void): void {
  flushEvents = flush;
}

/** Sends a message to the parent's `onMessage`. */
export function sendToParent(value: unknown): void {
  // A command's output arrives inside the simulation, where the real clock is forbidden.
  outside(flushEvents);
  process.send!({ type: 'message', value } satisfies Notification);
}

/** Sends a message, and resolves to the parent's reply. */
export function askParent<Reply>(value: unknown): Promise<Reply> {
  // Keep the progress counter moving, so that the watchdog does not mistake waiting for the user for a hang.
  const heartbeat = setInterval(() => Atomics.add(THREAD.signs, EVENTS, 1), 1_000);
  return new Promise((resolve) => {
    const listener = (message: ParentMessage) => {
      if (message.type !== 'reply') return;
      clearInterval(heartbeat);
      process.off('message', listener);
      resolve(message.value as Reply);
    };
    process.on('message', listener);
    sendToParent(value);
  });
}
