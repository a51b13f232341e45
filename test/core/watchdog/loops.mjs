// Loops for ever in a worker thread or in its main one, asks where that is, and prints the answer.
import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';

const [where, module] = process.argv.slice(2);
/** Not 0 once the loop has begun. */
const begun = new Int32Array(new SharedArrayBuffer(4));
const spin = `function spin(begun) {\n  for (;;) begun[0] = 1;\n}\n`;
const name = '\n//# sourceURL=/program/server.js';

if (where === 'worker') {
  const loop = `const begun = require('node:worker_threads').workerData; spin(begun);`;
  const worker = new Worker(`${spin}${loop}${name}`, { eval: true, workerData: begun });
  const { locateWorkerThread } = await import(module);
  while (begun[0] === 0) await sleep(1);
  writeSync(1, JSON.stringify(await locateWorkerThread(worker.threadId)));
  await worker.terminate();
} else {
  globalThis[Symbol.for('momus.simulation')] = { host: () => 'api' };
  const ask = `
    const { workerData: begun } = require('node:worker_threads');
    const { setTimeout: sleep } = require('node:timers/promises');
    import(${JSON.stringify(module)}).then(async ({ locateMainThread }) => {
      while (begun[0] === 0) await sleep(1);
      require('node:fs').writeSync(1, JSON.stringify(await locateMainThread()));
      process.kill(process.pid, 'SIGKILL');
    });`;
  new Worker(ask, { eval: true, workerData: begun }).on('online', () => {
    // biome-ignore lint/security/noGlobalEval: so that the code has a name of its own
    eval(`${spin}spin(begun);${name}`);
  });
}
