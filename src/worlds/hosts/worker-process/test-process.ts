import { type ChildProcess, fork } from 'node:child_process';
import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { StartError } from '../../../core/errors/start-error.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Hang } from '../../../core/watchdog/hang.ts';
import type { RealQuestion } from '../real-time/messages.ts';
import type { Reply } from './conversation.ts';
import { type Answer, type News, PIPE_OF_LIFE, type Question } from './messages.ts';

/** Lines of standard error that are kept, to say why a process has ended. */
const LAST_LINES = 20;

/** Signals by which a process ends when V8 fails. */
const FAILURES: ReadonlySet<string> = new Set(['SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGTRAP']);

/** V8 has failed in a process that had answered other questions before, so the run need not be the cause. */
export class WorkerCrashedError extends Error {}

/** Receives the events that a process reports before its answer. */
export type NewsListener = (news: Exclude<News, Answer>) => void;

/** A process as one sees it who has a question for it. */
export interface AskedProcess {
  ask(question: Question, onNews?: NewsListener): Promise<Answer>;
  reply(reply: unknown): void;
  kill(): void;
}

/** The error that an answer stands for. */
export function errorOf({ failed, blame }: Extract<Answer, { readonly failed: string }>): Error {
  if (blame === 'user') return new UsageError(failed.split('\n'));
  return blame === 'servers' ? new StartError(failed) : new Error(failed);
}

/**
 * A process in which tests run, one at a time. V8 has one time zone and one language for a process; and whatever a program changes in Node, it
 * changes there.
 */
export class TestProcess implements AskedProcess {
  private readonly child: ChildProcess;
  private lastLines = '';
  /** The question that is being answered. */
  private question: {
    onNews: NewsListener;
    resolve(answer: Answer): void;
    reject(error: Error): void;
  } | null = null;
  isOver = false;
  /** Questions so far that made it run something. */
  runs = 0;

  /** `flags` are for Node, `env` comes besides the environment of this process. */
  constructor(program: URL, flags: readonly string[], env: Readonly<Record<string, string>>) {
    this.child = fork(fileURLToPath(program), [], {
      execArgv: [...flags],
      env: { ...process.env, ...env },
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'pipe', 'ipc', 'pipe'],
    });
    const { child } = this;
    child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      this.lastLines = `${this.lastLines}${text}`.split('\n').slice(-LAST_LINES).join('\n');
    });
    child.on('message', (news: News) => this.receive(news));
    (child.stdio[PIPE_OF_LIFE] as Socket).on('data', (hang) => {
      const { error, blame } = JSON.parse(hang.toString()) as Hang;
      this.receive({ failed: error, blame });
      this.kill();
    });
    child.on('error', (error) => this.end(error));
    child.on('exit', (code, signal) => {
      const how = signal === null ? `exit code ${code}` : signal;
      const Kind = this.runs > 1 && FAILURES.has(how) ? WorkerCrashedError : Error;
      this.end(new Kind(`the process of the test ended with ${how}\n${this.lastLines}`.trimEnd()));
    });
    this.keepAlive(false);
  }

  /** Asks something, once the question before has been answered. */
  ask(question: Question | RealQuestion, onNews: NewsListener = () => {}): Promise<Answer> {
    if (question !== 'is outdated') this.runs++;
    return new Promise<Answer>((resolve, reject) => {
      this.question = { onNews, resolve, reject };
      this.keepAlive(true);
      this.child.send(question, (error) => error && this.end(error));
    });
  }

  /** Answers a module that works at a halt of the run. */
  reply(reply: unknown): void {
    this.child.send({ reply } satisfies Reply);
  }

  /** Asks it to end what it does, and itself. */
  stop(): void {
    if (this.child.connected) this.child.send('stop');
  }

  /** Ends it at once, whatever it does. */
  kill(): void {
    this.child.kill('SIGKILL');
    this.end(new Error('stopped'));
  }

  private receive(news: News): void {
    if (this.question === null) return;
    const { resolve, reject } = this.question;
    if ('events' in news || 'happenings' in news || 'restarted' in news || 'said' in news) {
      this.question.onNews(news);
      return;
    }
    this.question = null;
    this.keepAlive(false);
    if ('failed' in news) reject(errorOf(news));
    else resolve(news);
  }

  private end(error: Error): void {
    this.isOver = true;
    this.question?.reject(error);
    this.question = null;
  }

  /** Keeps this process alive while it waits for an answer. */
  private keepAlive(isAsked: boolean): void {
    const { child } = this;
    const handles = [child, child.channel, child.stderr as Socket, child.stdio[PIPE_OF_LIFE] as Socket];
    for (const handle of handles) isAsked ? handle?.ref() : handle?.unref();
  }
}
