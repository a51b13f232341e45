// A Node.js test runner often shares its event loop with the application, so it cannot be stopped during a trial. Its timeouts would end
// the test, and its clean-up would delete the data. Each Node.js process of a command therefore loads a script that drops those timeouts.

import type { Process } from '../../../../node/process/process.ts';

/** The script's path on a traced host, and the file that exists there during a trial. */
export const PRELOAD_FILE = '/tmp/.momus-timeouts.cjs';
export const TRIAL_FILE = '/tmp/.momus-trial';

/** The modules whose timeouts belong to the test. */
const RUNNER =
  /node_modules\/(@?jest[^/]*|mocha|@?vitest|tinypool|jasmine[^/]*|ava|@tapjs|tape?|@japa|@hapi\/lab|superagent|supertest)\/|^node:internal\/test_runner/;

const INSTALL = `(timers, isInTrial) => {
  const original = timers.setTimeout;
  function setTimeout(callback, delay, ...args) {
    if (typeof callback !== 'function' || !(delay >= 50)) return original(callback, delay, ...args);
    const { prepareStackTrace, stackTraceLimit } = Error;
    const holder = {};
    Error.prepareStackTrace = (_, [caller]) => caller?.getFileName();
    Error.stackTraceLimit = 1;
    Error.captureStackTrace(holder, setTimeout);
    const isOfRunner = ${RUNNER}.test(holder.stack);
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
    const guarded = function (...values) { if (!isInTrial()) callback.apply(this, values); };
    return original(isOfRunner ? guarded : callback, delay, ...args);
  }
  for (const symbol of Object.getOwnPropertySymbols(original))
    Object.defineProperty(setTimeout, symbol, Object.getOwnPropertyDescriptor(original, symbol));
  globalThis.setTimeout = timers.setTimeout = setTimeout;
}`;

/** The content of `PRELOAD_FILE`. A worker thread with its own flags would not load it, so it is added to those. */
export const PRELOAD = `const { existsSync } = require('node:fs');
(${INSTALL})(require('node:timers'), () => existsSync('${TRIAL_FILE}'));
const threads = require('node:worker_threads');
threads.Worker = class Worker extends threads.Worker {
  constructor(file, options) {
    super(file, options?.execArgv ? { ...options, execArgv: [...options.execArgv, '--require', __filename] } : options);
  }
};
`;

/** Does the same for a simulated process. */
export function dropRunnerTimeouts({ realm }: Process, isInTrial: () => boolean): void {
  realm.evaluate(INSTALL)(realm.requireBuiltin('timers'), isInTrial);
}
