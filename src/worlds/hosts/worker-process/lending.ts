// Lets another thread ask the processes of this one. They have loaded the tests and compiled their code; a new process takes twice as long for a run.
import { randomUUID } from 'node:crypto';
import { deserialize, serialize } from 'node:v8';
import { BroadcastChannel } from 'node:worker_threads';
import { StartError } from '../../../core/errors/start-error.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Answer, News, Question } from './messages.ts';
import { type AskedProcess, errorOf, type NewsListener } from './test-process.ts';

/** Calls `act` with a process that has this time zone, and does nothing else meanwhile. */
export type InProcess = <T>(timeZone: string, act: (process: AskedProcess) => Promise<T>) => Promise<T>;

/** A message of the borrowing thread. */
type Request =
  | { readonly question: Question; readonly timeZone: string }
  | { readonly reply: unknown }
  | 'kill';

/** A message of the lending thread. */
type Response = { readonly news: Exclude<News, Answer> } | { readonly answer: Answer };

export interface Loan {
  /** The name by which the other thread borrows. */
  readonly name: string;
  /** Ends the loan, and a process that is still at work for it. */
  end(): void;
}

/** Lends processes to one thread, which asks one question at a time. */
export function lend(inProcess: InProcess): Loan {
  const name = `momus-${randomUUID()}`;
  let lent: AskedProcess | undefined;
  let isOver = false;
  const channel = open<Response, Request>(name, (request) => {
    if (request === 'kill') lent?.kill();
    else if ('reply' in request) lent?.reply(request.reply);
    else void answer(request.question, request.timeZone).then((answer) => send({ answer }));
  });
  const send = (response: Response) => {
    if (!isOver) channel.send(response);
  };
  const answer = (question: Question, timeZone: string) =>
    inProcess(timeZone, async (process) => {
      if (isOver) throw new Error('stopped');
      lent = process;
      return process.ask(question, (news) => send({ news })).finally(() => (lent = undefined));
    }).catch(failedWith);
  return {
    name,
    end() {
      isOver = true;
      channel.close();
      lent?.kill();
    },
  };
}

/** The processes of the thread that has made the loan of this name. */
export function borrow(name: string): InProcess {
  return async (timeZone, act) => {
    let receive: (response: Response) => void = () => {};
    const channel = open<Request, Response>(name, (response) => receive(response));
    const ask = (question: Question, onNews: NewsListener = () => {}) =>
      new Promise<Answer>((resolve, reject) => {
        receive = (response) => {
          if ('news' in response) onNews(response.news);
          else if ('failed' in response.answer) reject(errorOf(response.answer));
          else resolve(response.answer);
        };
        channel.send({ question, timeZone });
      });
    const process = {
      ask,
      reply: (reply: unknown) => channel.send({ reply }),
      kill: () => channel.send('kill'),
    };
    return act(process).finally(channel.close);
  };
}

/** One end of a loan. Messages are serialized as between processes, where a `Buffer` stays one. */
function open<Sent, Received>(name: string, receive: (message: Received) => void) {
  const channel = new BroadcastChannel(name);
  channel.onmessage = (event) => receive(deserialize(event.data));
  return { send: (message: Sent) => channel.postMessage(serialize(message)), close: () => channel.close() };
}

/** The answer of which `errorOf` makes this error again. */
function failedWith(error: Error): Answer {
  const blame = error instanceof UsageError ? 'user' : error instanceof StartError ? 'servers' : 'momus';
  return { failed: error.message, blame };
}
