// Entry point of the process that serves one node's disk. When the controller exits, for any reason, this process
// unmounts the disk and exits too.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { isAssertionReport } from '../../../core/faults/invariant.ts';
import { removeTree } from '../../../core/runtime/remove.ts';
import type { DiskCommand, DiskSetup, FromDisk, OngoingDiskFaults, ToDisk } from './messages.ts';
import { Session } from './session.ts';

const { backing, mountPoint, source, seed, fileSystem }: DiskSetup = JSON.parse(process.argv[2]!);
/** Time allowed for shutdown. */
const SHUTDOWN_TIMEOUT_MS = 5_000;

const objects = join(backing, 'objects');
let trouble: OngoingDiskFaults = { eio: 0, full: false, slow: 0 };
let shutdown: Promise<void> | null = null;
/** Tail of the command queue. Commands run one at a time. */
let lastCommand: Promise<unknown> = Promise.resolve();

// Ignore signals sent to the controller's process group. Shutdown starts when the controller disconnects.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => {});

removeTree(objects);
mkdirSync(objects, { recursive: true });
const session = new Session(mountPoint, source, { backing, objects, seed, fileSystem }, (revisit) =>
  send({ revisit }),
);
const mounted = session.mount();
process.once('disconnect', () => {
  // A mount in progress cannot be aborted, so wait for it first.
  void Promise.allSettled([mounted, lastCommand]).then(shutDown);
  // If shutdown hangs, use SIGKILL: `process.exit` would wait for the thread that is blocked on /dev/fuse.
  setTimeout(() => process.kill(process.pid, 'SIGKILL'), SHUTDOWN_TIMEOUT_MS).unref();
});
session.failed.catch((error: Error) => {
  if (isAssertionReport(String(error.message))) send({ broken: error.message });
  else console.error(`the disk ${mountPoint} fails:`, error);
  // Exiting closes the FUSE connection, so no program is left waiting for a reply.
  process.exit(70);
});

try {
  await mounted;
  process.on('message', (message: ToDisk) => {
    lastCommand = lastCommand
      .then(() => perform(message))
      .then(
        (answer) => send({ id: message.id, answer }),
        (error: Error) => send({ id: message.id, error: error.message }),
      );
  });
  send({ ready: true });
} catch (error) {
  send({ failed: (error as Error).message });
  await shutDown();
}

async function perform(command: DiskCommand) {
  switch (command.do) {
    case 'change':
      trouble = { ...trouble, ...command.trouble };
      await session.change(trouble);
      return null;
    case 'lose-power':
      return await session.losePower(command.fate);
    case 'corrupt':
      return await session.corrupt(command.how, command.file);
    case 'end-setup':
      await session.endSetup(command.isDurable);
      return null;
    case 'unmount':
      await shutDown();
      return null;
  }
}

function shutDown(): Promise<void> {
  shutdown ??= (async () => {
    await session.abort();
    await session.close();
    removeTree(objects);
    // Let the reply to the last command go out first.
    setImmediate(() => {
      if (process.connected) process.disconnect!();
    });
  })();
  return shutdown;
}

function send(message: FromDisk): void {
  if (process.connected) process.send!(message);
}
