import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { StartError } from '../../core/errors/start-error.ts';
import { lastLines } from '../servers/crash-cause.ts';
import { every } from '../servers/every.ts';
import { asLine, KEEPER } from './keeper.ts';
import type { Remote } from './reach/remote.ts';
import { quoted } from './reach/shell.ts';

/** Interval between heartbeats. */
const HEARTBEAT_MS = 2_000;

/** How long Momus waits for a machine to undo its changes. */
const CLOSE_TIMEOUT_MS = 10_000;

const LAST_LINES = 3;

/**
 * An open shell that undoes its changes when it is closed or lost. It runs on the host for ssh, and on this machine for
 * containers and pods. Scripts run one at a time.
 */
export interface Session {
  /** The run's directory on the host, `$here` in scripts. It is removed once everything is undone. */
  readonly folder: string;
  /** Whether scripts are only printed. */
  readonly isDry: boolean;
  /** Rejects when the host is lost; never resolves. */
  readonly lost: Promise<never>;
  /** Runs a script and returns its output. Rejects if it fails. */
  run(script: string): Promise<string>;
  /** Undoes all changes and closes the shell. */
  close(): Promise<void>;
}

/** Opens a session. Rejects with the client's error output. `run` names the run's directory on the host. */
export async function openSession(remote: Remote, run: string): Promise<Session> {
  const session = new ShellSession(remote, run);
  await session.begin();
  return session;
}

/** Creates a session that prints its scripts instead of running them. */
export function drySession(host: string, remote: Remote, run: string): Session {
  const [program, ...args] = remote.shell('...');
  console.log(`# ${host}: ${[program, ...args.slice(0, -1)].join(' ')} ...`);
  return {
    folder: `/run/momus-hosts/${run}`,
    isDry: true,
    lost: new Promise(() => {}),
    async run(script) {
      for (const line of script.split('\n')) console.log(`${host}  ${line}`);
      return '';
    },
    async close() {},
  };
}

class ShellSession implements Session {
  readonly isDry = false;
  readonly lost: Promise<never>;
  folder = '';
  private readonly remote: Remote;
  private readonly process: ReturnType<typeof launch>;
  private readonly pending: PendingResponse[] = [];
  private outputLines: string[] = [];
  private isClosing = false;
  /** The error that ended the session. */
  private endError: Error | undefined;

  constructor(remote: Remote, run: string) {
    this.remote = remote;
    this.process = launch(remote, run);
    const stopHeartbeat = every(HEARTBEAT_MS, () => void this.process.stdin.write('\n'));
    this.process.stdin.on('error', () => {});
    createInterface(this.process.stdout).on('line', (line) => this.receive(line));
    this.lost = this.process.then(({ stderr, exitCode }) => {
      stopHeartbeat();
      const why = lastLines(stderr, LAST_LINES).join('\n') || `its shell ended with code ${exitCode}`;
      const error = new StartError(`the connection to ${remote.url} was lost: ${why}`);
      this.endError = error;
      for (const { reject } of this.pending.splice(0)) reject(error);
      if (this.isClosing) return new Promise<never>(() => {});
      throw error;
    });
    this.lost.catch(() => {});
  }

  /** Waits until the keeper has started. */
  async begin(): Promise<void> {
    this.folder = await this.nextResponse();
  }

  async run(script: string): Promise<string> {
    if (this.endError !== undefined) throw this.endError;
    const response = this.nextResponse();
    this.process.stdin.write(`${asLine(script)}\n`);
    return response;
  }

  async close(): Promise<void> {
    this.isClosing = true;
    this.process.stdin.end();
    // A remote keeper finishes without its connection, so ssh can be killed. Killing a local keeper would leave changes
    // behind.
    const isRemoteKeeper = this.remote.whyNoMachine === undefined;
    const timer = isRemoteKeeper
      ? setTimeout(() => this.process.kill('SIGKILL'), CLOSE_TIMEOUT_MS)
      : undefined;
    const { stderr, signal } = await this.process;
    clearTimeout(timer);
    if (signal === 'SIGKILL') console.error(`${this.remote.url} is still undoing the changes of the run`);
    const notUndone = [...stderr.matchAll(/^not undone: (\w+)$/gm)].map(([, change]) => change);
    if (notUndone.length > 0)
      console.error(`${this.remote.url} could not undo all changes of the run: ${notUndone.join(', ')}`);
  }

  private nextResponse(): Promise<string> {
    return new Promise((resolve, reject) => this.pending.push({ resolve, reject }));
  }

  private receive(line: string): void {
    if (!line.startsWith('=')) {
      this.outputLines.push(line.slice(1));
      return;
    }
    const text = this.outputLines.join('\n');
    this.outputLines = [];
    const response = this.pending.shift();
    if (line === '=0') response?.resolve(text);
    else
      response?.reject(
        new Error(`${this.remote.url}: ${text || `a command failed with code ${line.slice(1)}`}`),
      );
  }
}

interface PendingResponse {
  resolve(text: string): void;
  reject(error: Error): void;
}

function launch(remote: Remote, run: string) {
  const [program, ...args] = remote.shell(`run=${quoted(run)}\n${KEEPER}`);
  // Detached, so that Ctrl-C and signals to Momus's process group do not reach it.
  return execa(program, args, { detached: true, cleanup: false, reject: false, buffer: { stdout: false } });
}
