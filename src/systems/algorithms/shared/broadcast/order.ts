import type { Message, Payload } from './message.ts';

/**
 * Decides the order in which a node delivers messages. Its state must depend only on the messages that it received, so
 * that replaying them after a crash restores it.
 */
export interface Order<P extends Payload> {
  /** The payload for the node's next message: the client's value and any ordering metadata. */
  payload(value: unknown): P;
  /** Handles a message that arrived or was broadcast here. Returns the messages that are now deliverable, in order. */
  receive(message: Message<P>): readonly Message<P>[];
  /** Polled on every tick. Returns a protocol message that the node must broadcast now, if there is one. */
  announcement?(): P | undefined;
}

/** Delivers each message as it arrives. */
export const UNORDERED: Order<Payload> = {
  payload: (value) => ({ value }),
  receive: (message) => [message],
};
