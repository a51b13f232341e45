import { type ChildProcess, fork } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { MachineError } from '../../../core/errors/machine-error.ts';
import { memoryAdvice } from '../../../core/runtime/memory-advice.ts';
import { NOTICE, printNotice } from '../../../core/runtime/notice.ts';
import {
  isResponse,
  type Notification,
  PARENT_PIPE,
  type ParentMessage,
  type Request,
  type Response,
  type ResultOf,
  resultOf,
  STOP_FILE,
  type WatchdogMessage,
  type WorkerMessage,
} from './protocol.ts';
import { wearOf } from './wear.ts';

/** Number of stderr lines kept to explain why a process ended. */
const LAST_LINES = 20;

/** The signals that indicate a crash of V8. */
const CRASH_SIGNALS: ReadonlySet<string> = new Set(['SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGTRAP']);

/** V8 crashed in a process that had handled earlier requests, so the current run may not be the cause. */
export class WorkerCrashedError extends Error {}

export type NotificationListener = (notification: Notification) => void;

/** A worker process, which belongs to this thread or is borrowed from another (`lending.ts`). */
export interface WorkerHandle {
  /** Sends a request. The previous request must have completed. */
  request<R extends Request>(request: R, onNotification?: NotificationListener): Promise<ResultOf<R>>;
  /** Answers a `message` notification. */
  reply(value: unknown): void;
  /** Asks the process to end its run. It must not get further requests. A borrowed process does not support this. */
  stop?(): void;
  /** Kills the process immediately. */
  kill(): void;
}

/**
 * A worker process that runs tests one at a time. A separate process is needed because V8's time zone and locale are per process. It
 * also isolates any changes that a program makes to Node.
 */
export class TestProcess implements WorkerHandle {
  private readonly child: ChildProcess;
  private readonly stopFile: string | undefined;
  private lastLines = '';
  /** The request that awaits its response. */
  private pending: {
    onNotification: NotificationListener;
    resolve(response: Response): void;
    reject(error: Error): void;
  } | null = null;
  isOver = false;
  /** The setting that the process has inherited. */
  readonly cpuid = process.env.MOMUS_CPUID;
  /** The number of requests so far that ran the user's code. */
  runs = 0;
  /** A weighted count of these requests (`wearOf`). */
  wear = 0;

  /** `flags` are for Node. `env` is added to this process's environment. */
  constructor(program: URL, flags: readonly string[], env: Readonly<Record<string, string>>) {
    this.stopFile = env[STOP_FILE];
    this.child = fork(fileURLToPath(program), [], {
      execArgv: [...flags],
      env: { ...process.env, ...env },
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'pipe', 'ipc', 'pipe'],
    });
    const { child } = this;
    child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      for (const line of text.split('\n'))
        if (line.startsWith(NOTICE)) printNotice(line.slice(NOTICE.length));
      this.lastLines = `${this.lastLines}${text}`.split('\n').slice(-LAST_LINES).join('\n');
    });
    child.on('message', (message: WorkerMessage) => this.receive(message));
    let partialLine = '';
    (child.stdio[PARENT_PIPE] as Socket).setEncoding('utf8').on('data', (text: string) => {
      const lines = `${partialLine}${text}`.split('\n');
      partialLine = lines.pop()!;
      for (const line of lines) this.onWatchdog(JSON.parse(line));
    });
    child.on('error', (error) => this.end(error));
    child.on('exit', (code, signal) => {
      if (this.lastLines.includes('JavaScript heap out of memory')) {
        const advice = `look for a leak in the test or its client, or ${memoryAdvice()}`;
        return this.end(new MachineError('memory', `out of memory before the run finished; ${advice}`));
      }
      const how = signal === null ? `exit code ${code}` : signal;
      const ErrorClass = this.runs > 1 && CRASH_SIGNALS.has(how) ? WorkerCrashedError : Error;
      this.end(new ErrorClass(`the process of the test ended with ${how}\n${this.lastLines}`.trimEnd()));
    });
    this.keepAlive(false);
  }

  async request<R extends Request>(
    request: R,
    onNotification: NotificationListener = () => {},
  ): Promise<ResultOf<R>> {
    if (request.type !== 'isOutdated') this.runs++;
    const response = await new Promise<Response>((resolve, reject) => {
      this.pending = { onNotification, resolve, reject };
      this.keepAlive(true);
      this.child.send(request, (error) => error && this.end(error));
    });
    this.wear += wearOf(request, response);
    return resultOf<R>(response);
  }

  reply(value: unknown): void {
    this.child.send({ type: 'reply', value } satisfies ParentMessage);
  }

  stop(): void {
    if (this.stopFile === undefined) {
      if (this.child.connected) this.child.send({ type: 'stop' } satisfies ParentMessage);
      return;
    }
    try {
      writeFileSync(this.stopFile, '', { flag: 'wx' });
    } catch {
      this.kill();
    }
  }

  kill(): void {
    this.child.kill('SIGKILL');
    if (this.stopFile !== undefined) rmSync(this.stopFile, { force: true });
    this.end(new Error('stopped'));
  }

  private onWatchdog(message: WatchdogMessage): void {
    if ('type' in message) this.receive(message);
    else {
      this.receive({ type: 'error', message: message.error, blame: message.blame });
      this.kill();
    }
  }

  private receive(message: WorkerMessage): void {
    const { pending } = this;
    if (isResponse(message)) {
      this.pending = null;
      this.keepAlive(false);
      pending?.resolve(message);
    } else pending?.onNotification(message);
  }

  private end(error: Error): void {
    this.isOver = true;
    this.pending?.reject(error);
    this.pending = null;
  }

  /** Keeps the parent process alive while it waits for a response, and lets it exit while the worker is idle. */
  private keepAlive(isWaiting: boolean): void {
    const { child } = this;
    const handles = [child, child.channel, child.stderr as Socket, child.stdio[PARENT_PIPE] as Socket];
    for (const handle of handles) isWaiting ? handle?.ref() : handle?.unref();
  }
}
