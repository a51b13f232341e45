import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { promisify } from 'node:util';
import { vi } from 'vitest';

/** Starts a real server on a free port of loopback, and waits until it accepts connections. */
export async function startServer(command: string, argumentsFor: (port: string) => readonly string[]) {
  const probe = createServer();
  await once(probe.listen(0, '127.0.0.1'), 'listening');
  const { port } = probe.address() as { port: number };
  await once(probe.close(), 'close');
  const start = async () => {
    const child = spawn(command, argumentsFor(String(port)), { stdio: 'ignore' });
    const exit = once(child, 'exit');
    const stop = async (signal: NodeJS.Signals) => {
      child.kill(signal);
      await exit;
    };
    const accepts = async () => {
      const socket = connect(port, '127.0.0.1');
      await once(socket, 'connect');
      socket.destroy();
    };
    await vi.waitFor(accepts, { timeout: 60_000 }).catch(async (error) => {
      await stop('SIGKILL');
      throw error;
    });
    return stop;
  };
  let stop = await start();
  return {
    port,
    stop: () => stop('SIGKILL'),
    async restart() {
      await stop('SIGTERM');
      stop = await start();
    },
  };
}

/** Runs a program with Debian's Python, which has the drivers. */
export async function runPython(program: string): Promise<void> {
  await promisify(execFile)('/usr/bin/python3', ['-c', program]);
}
