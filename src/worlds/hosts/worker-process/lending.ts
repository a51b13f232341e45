// Lets another thread use this thread's worker processes, which have already loaded and compiled the tests. A run takes twice as long in
// a new process.
import { randomUUID } from 'node:crypto';
import { deserialize, serialize } from 'node:v8';
import { BroadcastChannel } from 'node:worker_threads';
import {
  errorResponse,
  isResponse,
  type Request,
  type Response,
  resultOf,
  type WorkerMessage,
} from './protocol.ts';
import type { WorkerHandle } from './test-process.ts';

/** Calls `use` with exclusive access to a worker process that has this time zone. */
export type InProcess = <T>(timeZone: string, use: (process: WorkerHandle) => Promise<T>) => Promise<T>;

/** A message from the borrowing thread. In the other direction, the worker's messages are forwarded unchanged. */
type BorrowerMessage =
  | { readonly type: 'request'; readonly request: Request; readonly timeZone: string }
  | { readonly type: 'reply'; readonly value: unknown }
  | { readonly type: 'kill' };

export interface Loan {
  /** The name that the other thread passes to `borrow`. */
  readonly name: string;
  /** Ends the loan, and kills any process that is still working for it. */
  end(): void;
}

/** Lends processes to one thread, which sends one request at a time. */
export function lend(inProcess: InProcess): Loan {
  const name = `momus-${randomUUID()}`;
  let activeProcess: WorkerHandle | undefined;
  let isOver = false;
  const channel = openChannel<WorkerMessage, BorrowerMessage>(name, (message) => {
    if (message.type === 'kill') activeProcess?.kill();
    else if (message.type === 'reply') activeProcess?.reply(message.value);
    else void forward(message.request, message.timeZone).then(send);
  });
  const send = (message: WorkerMessage) => {
    if (!isOver) channel.send(message);
  };
  const forward = (request: Request, timeZone: string) =>
    inProcess(timeZone, async (process): Promise<Response> => {
      if (isOver) throw new Error('stopped');
      activeProcess = process;
      return {
        type: 'result',
        result: await process.request(request, send).finally(() => (activeProcess = undefined)),
      };
    }).catch((error: Error) => errorResponse(error, error.message));
  return {
    name,
    end() {
      isOver = true;
      channel.close();
      activeProcess?.kill();
    },
  };
}

/** Returns access to the processes of the thread that created the named loan. */
export function borrow(name: string): InProcess {
  return async (timeZone, use) => {
    let receive: (message: WorkerMessage) => void = () => {};
    const channel = openChannel<BorrowerMessage, WorkerMessage>(name, (message) => receive(message));
    const process: WorkerHandle = {
      request: (request, onNotification) =>
        new Promise<Response>((resolve) => {
          receive = (message) => (isResponse(message) ? resolve(message) : onNotification?.(message));
          channel.send({ type: 'request', request, timeZone });
        }).then(resultOf<typeof request>),
      reply: (value) => channel.send({ type: 'reply', value }),
      kill: () => channel.send({ type: 'kill' }),
    };
    return use(process).finally(channel.close);
  };
}

/** Opens one end of a loan's channel. Messages are serialized as between processes, so a `Buffer` stays a `Buffer`. */
function openChannel<Sent, Received>(name: string, receive: (message: Received) => void) {
  const channel = new BroadcastChannel(name);
  channel.onmessage = (event) => receive(deserialize(event.data));
  return { send: (message: Sent) => channel.postMessage(serialize(message)), close: () => channel.close() };
}
