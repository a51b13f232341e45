import type { Fault, NodeId } from '../faults/fault.ts';
import type { CarryingMessage, FileCopy } from './data-trail.ts';
import type { Nanos } from './nanos.ts';

/** The sender or receiver of a message: a node, or a client's process number. */
export type Endpoint = NodeId | number;

/**
 * An event in a simulated world, as plain data. Listeners receive these events as they happen, in far more
 * detail than the history has. `time` is true time since the run began. Messages are numbered from 1; the `sent`
 * and `received` events of a message have the same number.
 */
export type Happening = { readonly time: Nanos } & (
  | Sending
  | {
      readonly what: 'received';
      readonly message: number;
      readonly from: Endpoint;
      readonly to: Endpoint;
      readonly content: unknown;
    }
  | { readonly what: 'timer'; readonly node: NodeId; readonly name: string }
  /** A disk call. `error` is set if it failed. */
  | {
      readonly what: 'disk';
      readonly node: NodeId;
      readonly call: 'append' | 'write' | 'rename' | 'remove' | 'sync';
      /** The file name, or the tag of a sync. */
      readonly file: string;
      /** The bytes written, or the new name. */
      readonly data?: string | undefined;
      readonly error?: string | undefined;
      /** Set for a traced program, whose coverage comes from its system calls instead. */
      readonly isTraced?: true;
    }
  /** A sync completed or failed. */
  | {
      readonly what: 'synced';
      readonly node: NodeId;
      readonly tag: string;
      readonly error?: string | undefined;
      readonly isTraced?: true;
    }
  /** A power loss damaged a file of an unmodified program. `left` describes the remainder: `has 0 of 120 bytes`. */
  | { readonly what: 'lost'; readonly node: NodeId; readonly file: string; readonly left: string }
  /** A message to the node, or one of its files, holds the value that a replay follows. */
  | { readonly what: 'data'; readonly node: NodeId; readonly data: CarryingMessage | FileCopy }
  /** A fault was injected or repaired; `answer` is the result. */
  | { readonly what: 'fault'; readonly fault: Fault; readonly answer: unknown }
  | { readonly what: 'healed' }
  | { readonly what: 'started'; readonly node: NodeId }
  /** A fault killed the process or its machine. */
  | { readonly what: 'killed'; readonly node: NodeId }
  /** An exception ended the process. `at` and `stack` refer to the program's own source. */
  | {
      readonly what: 'crashed';
      /** Absent if the exception could not be attributed to a node. */
      readonly node: NodeId | undefined;
      readonly error: string;
      readonly at: string | null;
      readonly stack: readonly string[];
    }
  | { readonly what: 'stopped'; readonly node: NodeId | undefined; readonly reason: string }
  /** A call of `context.trace`. */
  | { readonly what: 'trace'; readonly node: NodeId; readonly event: unknown }
  /** A call of `console.log` or a similar method. `node` is undefined for a client. */
  | {
      readonly what: 'console';
      readonly node: NodeId | undefined;
      readonly level: ConsoleLevel;
      readonly text: string;
      /** Set if the text is one write to a stream, which may end within a line. */
      readonly isWrite?: true;
    }
  /** The fields of a node's state that changed since the last such event. Emitted only on request. */
  | {
      readonly what: 'state';
      readonly node: NodeId;
      readonly changed: Readonly<Record<string, unknown>>;
      /** The number of entries in each changed field that is a collection. */
      readonly sizes?: Readonly<Record<string, number>>;
    }
);

/** The sending of a message. */
export interface Sending {
  readonly what: 'sent';
  readonly message: number;
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** Arrival time, or null if the message is lost. The receiver may have crashed by then. */
  readonly arrives: Nanos | null;
  /** The request, the response, or the message between nodes. */
  readonly content: unknown;
}

export type Sent = Sending & { readonly time: Nanos };

export const CONSOLE_LEVELS = ['debug', 'log', 'info', 'warn', 'error'] as const;
export type ConsoleLevel = (typeof CONSOLE_LEVELS)[number];

export type HappeningListener = (happening: Happening) => void;

/** Returns a listener that appends every sent message to `messages`. */
export function collectSentMessages(messages: Sent[]): HappeningListener {
  return (happening) => {
    if (happening.what === 'sent') messages.push(happening);
  };
}

/** Combines listeners into one. Returns undefined if there are none, so that no events need to be created. */
export function allOf(listeners: readonly (HappeningListener | undefined)[]): HappeningListener | undefined {
  const defined = listeners.filter((listener) => listener !== undefined);
  if (defined.length < 2) return defined[0];
  return (happening) => {
    for (const listener of defined) listener(happening);
  };
}
