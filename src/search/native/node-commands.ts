import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { NodeLocation, ServerProcess } from '../../core/world/process-deployment.ts';
import type { FindCommand } from '../../worlds/local/programs/required.ts';
import type { CommandResult, NodeCommands, ServerCommand } from '../../worlds/servers/command-processes.ts';
import type { CommandOptions } from '../../worlds/servers/server-processes.ts';
import { SCRATCH } from './isolate.ts';
import { processesOf, signalAll } from './processes.ts';

/** The copies of the directories that commands such as `initdb` have made, by their commands. */
const madeDirectories = new Map<string, string>();
let copies = 0;

/** Copies the contents of a directory, with their modes. */
export async function copyDirectory(from: string, to: string): Promise<void> {
  await promisify(execFile)('cp', ['-a', `${from}/.`, to]);
}

/** Starts, signals and kills the processes of a node in the sandbox. */
export class LoopbackCommands implements NodeCommands {
  private readonly location: NodeLocation;
  private readonly find: FindCommand;
  /** Each started process leads a process group. */
  private readonly groups = new Set<number>();
  private readonly ends = new Set<Promise<unknown>>();

  constructor(location: NodeLocation, find: FindCommand) {
    this.location = location;
    this.find = find;
  }

  start(server: Omit<ServerProcess, 'name'>, log: string): ServerCommand {
    const output = openSync(log, 'a');
    const { child, end } = this.spawn(server, ['ignore', output, output]);
    closeSync(output);
    // biome-ignore lint/suspicious/noThenProperty: a `ServerCommand` is a process that can be awaited
    return Object.assign(child, { nodeChildProcess: child, then: end.then.bind(end) });
  }

  async run(command: readonly string[], options: CommandOptions): Promise<CommandResult> {
    const { makes, installedIn } = options;
    if (makes === undefined) return this.complete(command, options);
    const key = JSON.stringify([command, options, this.find(command[0]!, installedIn).file])
      .replaceAll(dirname(this.location.data), '')
      .replaceAll(this.location.address, '');
    const made = madeDirectories.get(key);
    if (made !== undefined) {
      await copyDirectory(made, makes);
      return { failed: false, timedOut: false, stdout: '' };
    }
    const result = await this.complete(command, options);
    if (result.failed || !existsSync(makes) || madeDirectories.has(key)) return result;
    const copy = join(SCRATCH, `made-${++copies}`);
    await copyDirectory(makes, `${copy}.part`);
    renameSync(`${copy}.part`, copy);
    madeDirectories.set(key, copy);
    return result;
  }

  terminate(servers: readonly ServerCommand[], signal: NodeJS.Signals): void {
    for (const server of servers) server.kill(signal);
  }

  async kill(): Promise<void> {
    if (this.groups.size === 0) return;
    for (let pids = this.pids(); pids.length > 0; pids = this.pids()) {
      // Stop all first, so that none can react to the end of another.
      signalAll(pids, 'SIGSTOP');
      signalAll(pids, 'SIGKILL');
      await Promise.all([...this.ends, sleep(1)]);
    }
    await Promise.all(this.ends);
    this.groups.clear();
  }

  async freeze(): Promise<void> {
    signalAll(this.pids(), 'SIGSTOP');
  }

  async thaw(): Promise<void> {
    signalAll(this.pids(), 'SIGCONT');
  }

  private pids(): number[] {
    return processesOf(this.groups, dirname(this.location.data));
  }

  private async complete(command: readonly string[], options: CommandOptions): Promise<CommandResult> {
    const { child, end } = this.spawn({ ...options, command: command as ServerProcess['command'] }, 'pipe');
    const output = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      child[name]?.setEncoding('utf8').on('data', (text) => {
        output[name] += text;
      });
    child.stdin?.on('error', () => {}).end(options.input);
    return { ...(await end), ...output, stdout: output.stdout.replace(/\n$/, '') };
  }

  private spawn(
    { command: [program, ...args], env = {}, folder, installedIn }: Omit<ServerProcess, 'name'>,
    stdio: 'pipe' | ['ignore', number, number],
  ): { readonly child: ChildProcess; readonly end: Promise<CommandResult> } {
    const { home } = this.location;
    const { file, PATH, adaptEnv } = this.find(program, installedIn);
    const child = spawn(file ?? program, args.map(String), {
      cwd: folder ?? home,
      env: { PATH, HOME: home, TMPDIR: home, LANG: 'C.UTF-8', ...(adaptEnv?.(env) ?? env) },
      detached: true,
      stdio,
    });
    if (child.pid !== undefined) this.groups.add(child.pid);
    const exit = new Promise((resolve) => child.on('exit', resolve).on('error', resolve));
    this.ends.add(exit);
    void exit.then(() => this.ends.delete(exit));
    const end = new Promise<CommandResult>((resolve) => {
      child.on('error', ({ message }) =>
        resolve({ failed: true, timedOut: false, originalMessage: message }),
      );
      child.on('close', (code, signal) =>
        resolve({
          failed: code !== 0,
          timedOut: false,
          exitCode: code ?? undefined,
          signal: signal ?? undefined,
        }),
      );
    });
    return { child, end };
  }
}
