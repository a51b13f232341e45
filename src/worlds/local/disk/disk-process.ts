// The process of one node's disk. It lives as long as its controller: when that ends, however it ends, the disk is
// unmounted and the process ends too.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { isAssertionReport } from '../../../core/faults/invariant.ts';
import { removeTree } from '../../../core/runtime/remove.ts';
import type { DiskCommand, DiskSetup, DiskTrouble, FromDisk, ToDisk } from './messages.ts';
import { Session } from './session.ts';

const { backing, mountPoint, source, seed, fileSystem }: DiskSetup = JSON.parse(process.argv[2]!);
/** How long it may take to end, ms. */
const LAST_WAIT = 5_000;

const objects = join(backing, 'objects');
let trouble: DiskTrouble = { eio: 0, full: false, slow: 0 };
let ending: Promise<void> | null = null;
/** Commands are performed one after another. */
let last: Promise<unknown> = Promise.resolve();

// Signals that are meant for the controller's whole group come here too; its end is what counts.
process.on('SIGINT', () => {});
process.on('SIGTERM', () => {});

removeTree(objects);
mkdirSync(objects, { recursive: true });
const session = new Session(mountPoint, source, { backing, objects, seed, fileSystem });
const mounted = session.mount();
process.once('disconnect', () => {
  // A mount that is only half made can't be ended.
  void Promise.allSettled([mounted, last]).then(end);
  // Killed if that hangs: an exit would wait for the thread that waits for the kernel.
  setTimeout(() => process.kill(process.pid, 'SIGKILL'), LAST_WAIT).unref();
});
session.failed.catch((error: Error) => {
  if (isAssertionReport(String(error.message))) send({ broken: error.message });
  else console.error(`the disk ${mountPoint} fails:`, error);
  // With the process ends the connection to the kernel, so nobody waits for an answer for ever.
  process.exit(70);
});

try {
  await mounted;
  process.on('message', (message: ToDisk) => {
    last = last
      .then(() => perform(message))
      .then(
        (answer) => send({ id: message.id, answer }),
        (error: Error) => send({ id: message.id, error: error.message }),
      );
  });
  send({ ready: true });
} catch (error) {
  send({ failed: (error as Error).message });
  await end();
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
    case 'sync':
      await session.sync();
      return null;
    case 'unmount':
      await end();
      return null;
  }
}

function end(): Promise<void> {
  ending ??= (async () => {
    await session.abort();
    await session.close();
    removeTree(objects);
    // The answer to the last command goes out first.
    setImmediate(() => {
      if (process.connected) process.disconnect();
    });
  })();
  return ending;
}

function send(message: FromDisk): void {
  if (process.connected) process.send!(message);
}
