import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { lineReader } from '../../core/text/line-reader.ts';
import type { ServerProcess } from '../../core/world/process-deployment.ts';
import { lastLines } from '../servers/crash-cause.ts';
import { ProcessLog } from '../servers/process-log.ts';
import type { ServerProcesses } from '../servers/server-processes.ts';
import { type UnexpectedExit, unexpectedExit } from '../servers/unexpected-exit.ts';
import type { Watchdog } from './watchdog.ts';

export interface NodeProcessOptions {
  /** The directory for the node's log. */
  readonly logs: string;
  readonly watchdog: Watchdog;
  onLine(line: string): void;
  onExit(exit: UnexpectedExit): void;
}

/** The time that a process gets to exit after SIGTERM, ms. */
const GRACE_PERIOD_MS = 1_000;

const LAST_LINES = 5;

/** The process of a node. It reads messages from stdin, writes messages to stdout, and logs to stderr. */
export class NodeProcess implements ServerProcesses {
  paused = false;
  private readonly options: NodeProcessOptions;
  private readonly log: ProcessLog;
  private child: Child | null = null;
  /** Lines buffered until the next microtask, so that they are sent in one write. */
  private pending = '';

  constructor(options: NodeProcessOptions) {
    this.options = options;
    mkdirSync(options.logs, { recursive: true });
    this.log = new ProcessLog(join(options.logs, 'node.log'));
  }

  get alive(): boolean {
    return this.child !== null;
  }

  /** The number of bytes sent to the process that it has not read yet. */
  get backlog(): number {
    return this.child?.stdin.writableLength ?? 0;
  }

  /** Writes a line to stdin if the process is alive. The lines of one event are batched. */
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
    // Writes to a dead process are dropped.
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
      const didStart = end.code !== null || end.signal !== null;
      onExit(
        didStart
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
      await Promise.race([child, sleep(GRACE_PERIOD_MS, undefined, { ref: false })]);
    }
    await this.kill();
  }

  pause(): void {
    if (this.child === null) return;
    this.paused = true;
    signal(this.child, 'SIGSTOP');
  }

  resume(): boolean {
    const wasPaused = this.paused;
    this.paused = false;
    if (wasPaused && this.child !== null) signal(this.child, 'SIGCONT');
    return wasPaused;
  }

  run(): Promise<string> {
    throw new Error('nodes that talk over stdin run no commands');
  }

  lastLines(): string[] {
    return lastLines(this.log.sinceStart(), LAST_LINES);
  }
}

type Child = ReturnType<typeof launch>;

/** Starts a node in the current directory, as Maelstrom does, because scripts use paths relative to it. */
function launch({ command: [program, ...args], env = {} }: ServerProcess, log: string) {
  return execa('sh', ['-c', 'exec "$@" 2>> "$0"', log, program, ...args], {
    env,
    stdin: 'pipe',
    stdout: 'pipe',
    stderr: 'ignore',
    buffer: false,
    // A separate process group can be signalled as a whole, and does not receive the terminal's Ctrl-C.
    detached: true,
    cleanup: false,
    reject: false,
  });
}

/** Sends a signal to a node's whole process group. */
function signal({ pid }: Child, name: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
