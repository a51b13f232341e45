import type { Fault, NodeId } from '../faults/fault.ts';
import type { CarryingMessage, FileCopy } from './data-trail.ts';
import type { Nanos } from './nanos.ts';

/** One end of a message's journey: a node, or a client by its process. */
export type Endpoint = NodeId | number;

/**
 * An event of a simulated world, as listeners receive it at that moment: plain data, with far more than the history has.
 * `time` is true time since the run began. Messages are numbered from 1 on; `sent` and `received` of one share its number.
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
  /** A call of the node's disk; `error` where it failed. */
  | {
      readonly what: 'disk';
      readonly node: NodeId;
      readonly call: 'append' | 'write' | 'rename' | 'remove' | 'sync';
      /** The file; of a sync its tag. */
      readonly file: string;
      /** The bytes written, or the new name. */
      readonly data?: string | undefined;
      readonly error?: string | undefined;
    }
  /** A sync is done, or has failed. */
  | {
      readonly what: 'synced';
      readonly node: NodeId;
      readonly tag: string;
      readonly error?: string | undefined;
    }
  /** Remains of a file of an unmodified program after a power loss: `has 0 of 120 bytes`. */
  | { readonly what: 'lost'; readonly node: NodeId; readonly file: string; readonly left: string }
  /** A message to the node, or one of its files, holds the value that a replay follows. */
  | { readonly what: 'data'; readonly node: NodeId; readonly data: CarryingMessage | FileCopy }
  /** A fault was injected or repaired; `answer` is the result. */
  | { readonly what: 'fault'; readonly fault: Fault; readonly answer: unknown }
  | { readonly what: 'healed' }
  | { readonly what: 'started'; readonly node: NodeId }
  /** A fault ended the process, or its machine. */
  | { readonly what: 'killed'; readonly node: NodeId }
  /** An exception ended it; `at` and `stack` are in the program's own lines. */
  | {
      readonly what: 'crashed';
      /** Absent where the exception could not be caught, so that its node is unknown. */
      readonly node: NodeId | undefined;
      readonly error: string;
      readonly at: string | null;
      readonly stack: readonly string[];
    }
  | { readonly what: 'stopped'; readonly node: NodeId | undefined; readonly reason: string }
  /** `context.trace`. */
  | { readonly what: 'trace'; readonly node: NodeId; readonly event: unknown }
  /** `console.log` and the like; no node where a client printed it. */
  | {
      readonly what: 'console';
      readonly node: NodeId | undefined;
      readonly level: ConsoleLevel;
      readonly text: string;
    }
  /** Changes of a node's memory since the last such event, by name. Only if asked for. */
  | {
      readonly what: 'state';
      readonly node: NodeId;
      readonly changed: Readonly<Record<string, unknown>>;
      /** How many entries the collections among these have. */
      readonly sizes?: Readonly<Record<string, number>>;
    }
);

/** A message on its way. */
export interface Sending {
  readonly what: 'sent';
  readonly message: number;
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** Time of arrival at the other end, which may be dead by then; null when it is lost on the way. */
  readonly arrives: Nanos | null;
  /** The request, the answer, or the message between nodes. */
  readonly content: unknown;
}

export type Sent = Sending & { readonly time: Nanos };

export const CONSOLE_LEVELS = ['debug', 'log', 'info', 'warn', 'error'] as const;
export type ConsoleLevel = (typeof CONSOLE_LEVELS)[number];

export type HappeningListener = (happening: Happening) => void;

/** A listener that keeps the messages that are sent, and nothing else. */
export function keepSent(messages: Sent[]): HappeningListener {
  return (happening) => {
    if (happening.what === 'sent') messages.push(happening);
  };
}

/** One listener that calls all of these; undefined where there is none, so that no events are made. */
export function allOf(listeners: readonly (HappeningListener | undefined)[]): HappeningListener | undefined {
  const there = listeners.filter((listener) => listener !== undefined);
  if (there.length < 2) return there[0];
  return (happening) => {
    for (const listener of there) listener(happening);
  };
}
