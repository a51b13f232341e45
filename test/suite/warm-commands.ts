import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { keepProjects } from '../worlds/node/project.ts';

/** The marker with which the server ends a command's output. */
const END = /\0exit (\d+)\0$/;

type Env = Readonly<Record<string, string>>;

export interface CommandResult {
  readonly exitCode: number;
  readonly stdout: string;
  /** Standard output, followed by standard error. */
  readonly all: string;
}

/** A process that runs commands one at a time. */
class CommandServer {
  private readonly child;
  private readonly closed: Promise<unknown>;

  constructor(env: Env) {
    this.child = fork(join(import.meta.dirname, 'command-server.mjs'), {
      execArgv: [],
      env: { ...process.env, NO_COLOR: '1', ...env },
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    this.closed = once(this.child, 'exit');
  }

  async run(directory: string, args: readonly string[]): Promise<CommandResult> {
    this.child.send({ directory, args });
    const [stdout, stderr] = await Promise.all([this.outputOf('stdout'), this.outputOf('stderr')]);
    const end = END.exec(stdout);
    if (end === null) throw new Error(`momus ${args.join(' ')} ended its process\n${stdout}${stderr}`);
    const texts = [stdout, stderr].map((text) => text.replace(END, ''));
    return { exitCode: Number(end[1]), stdout: texts[0]!.trimEnd(), all: texts.join('') };
  }

  async stop(): Promise<void> {
    if (this.child.connected) this.child.disconnect();
    await this.closed;
  }

  private async outputOf(name: 'stdout' | 'stderr'): Promise<string> {
    let text = '';
    for await (const chunk of this.child[name]!.setEncoding('utf8').iterator({ destroyOnReturn: false }))
      if (END.test((text += chunk))) break;
    return text;
  }
}

/** The variables of the current test file's commands. Undefined unless it has called `keepWarm`. */
let sharedEnv: Env | undefined;
let idle: CommandServer | undefined;

/**
 * Makes the `momusAt` commands of this test file share one process and its workers, which saves one to three CPU seconds per command.
 * `env` is added to their environment. It also calls `keepProjects`.
 */
export function keepWarm(env: Env = {}): void {
  keepProjects();
  beforeAll(() => {
    sharedEnv = env;
  });
  afterAll(async () => {
    await idle?.stop();
    [sharedEnv, idle] = [undefined, undefined];
  });
}

/**
 * Runs a command in a directory. After `keepWarm`, a module that a command has imported is not loaded again, so edit a server module
 * only in a new copy. Tests of signals, or of the startup of a command, need a process of their own.
 */
export async function momusAt(directory: string, ...args: readonly string[]): Promise<CommandResult> {
  const server = idle ?? new CommandServer(sharedEnv ?? {});
  idle = undefined;
  const result = await server.run(directory, args);
  if (sharedEnv === undefined || idle !== undefined) await server.stop();
  else idle = server;
  return result;
}

/** Runs a command with `--json`, and parses its lines. Throws unless it ends with a verdict. */
export async function jsonAt(directory: string, ...args: readonly string[]) {
  const { exitCode, stdout, all } = await momusAt(directory, ...args, '--json');
  if (exitCode > 2) throw new Error(`momus ${args.join(' ')}: exit code ${exitCode}\n${all}`);
  return stdout.split('\n').map((line) => JSON.parse(line));
}

/** Like `momusAt`, but returns the output as one line, so that assertions do not depend on its wrapping. */
export async function textAt(directory: string, ...args: readonly string[]) {
  const { exitCode, all } = await momusAt(directory, ...args);
  return { code: exitCode, text: all.replace(/\s*\n\s*/g, ' ') };
}
