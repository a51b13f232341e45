import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { ServerProcess } from '../../core/world/process-deployment.ts';
import { lastLines } from '../servers/last-words.ts';
import { ProcessLog } from '../servers/process-log.ts';
import type { ServerProcesses } from '../servers/server-processes.ts';
import { type UnexpectedExit, unexpectedExit } from '../servers/unexpected-exit.ts';
import { lineReader } from './line-reader.ts';
import type { Watchdog } from './watchdog.ts';

export interface NodeProcessOptions {
  /** Folder of its log. */
  readonly logs: string;
  readonly watchdog: Watchdog;
  onLine(line: string): void;
  onExit(exit: UnexpectedExit): void;
}

/** How long a process may take to heed SIGTERM, ms. */
const GENTLE = 1_000;

const LAST_LINES = 5;

/** The process of a node: it reads messages from stdin and writes them to stdout; stderr is its log. */
export class NodeProcess implements ServerProcesses {
  paused = false;
  private readonly options: NodeProcessOptions;
  private readonly log: ProcessLog;
  private child: Child | null = null;
  /** Lines to write once the current event is over. */
  private pending = '';

  constructor(options: NodeProcessOptions) {
    this.options = options;
    mkdirSync(options.logs, { recursive: true });
    this.log = new ProcessLog(join(options.logs, 'node.log'));
  }

  get alive(): boolean {
    return this.child !== null;
  }

  /** Bytes that it was sent and has not taken yet. */
  get backlog(): number {
    return this.child?.stdin.writableLength ?? 0;
  }

  /** Writes a line to its stdin, if it lives; lines of one event are written together. */
  write(line: string): void {
    if (this.child === null) return;
    if (this.pending === '') queueMicrotask(() => this.flush());
    this.pending += `${line}\n`;
  }

  private flush(): void {
    this.child?.stdin.write(this.pending);
    this.pending = '';
  }

  start([server]: readonly ServerProcess[]): void {
    const { watchdog, onLine, onExit } = this.options;
    this.log.markStart();
    const child = launch(server!, this.log.file);
    this.child = child;
    this.pending = '';
    if (child.pid !== undefined) watchdog.began(child.pid);
    // What a dead process is still sent is lost.
    child.stdin.on('error', () => {});
    child.stdout.setEncoding('utf8').on(
      'data',
      lineReader((line) => this.child === child && onLine(line)),
    );
    void child.then(({ exitCode, signal, originalMessage }) => {
      if (child.pid !== undefined) watchdog.ended(child.pid);
      if (this.child !== child) return;
      this.child = null;
      const end = { process: server!.name, code: exitCode ?? null, signal: signal ?? null };
      const began = end.code !== null || end.signal !== null;
      onExit(
        began
          ? unexpectedExit(end, this.log.sinceStart())
          : { ...end, error: String(originalMessage), log: [] },
      );
    });
  }

  async kill(): Promise<boolean> {
    const { child } = this;
    this.child = null;
    this.paused = false;
    if (child === null) return false;
    signal(child, 'SIGKILL');
    await child;
    return true;
  }

  async stop(): Promise<void> {
    const { child } = this;
    if (child !== null) {
      signal(child, 'SIGTERM');
      await Promise.race([child, sleep(GENTLE, undefined, { ref: false })]);
    }
    await this.kill();
  }

  pause(): void {
    if (this.child === null) return;
    this.paused = true;
    signal(this.child, 'SIGSTOP');
  }

  resume(): boolean {
    const was = this.paused;
    this.paused = false;
    if (was && this.child !== null) signal(this.child, 'SIGCONT');
    return was;
  }

  run(): Promise<string> {
    throw new Error('nodes that talk over stdin run no commands');
  }

  lastLines(): string[] {
    return lastLines(this.log.sinceStart(), LAST_LINES);
  }
}

type Child = ReturnType<typeof launch>;

/** Runs it in the folder where Momus runs, as Maelstrom does: scripts name what they start from there. */
function launch({ command: [program, ...args], env = {} }: ServerProcess, log: string) {
  return execa('sh', ['-c', 'exec "$@" 2>> "$0"', log, program, ...args], {
    env,
    stdin: 'pipe',
    stdout: 'pipe',
    stderr: 'ignore',
    buffer: false,
    // A group of its own, which signals reach as a whole; Ctrl-C at the terminal is for the controller.
    detached: true,
    cleanup: false,
    reject: false,
  });
}

/** Sends a signal to a process and to all that it has started. */
function signal({ pid }: Child, name: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
