/**
 * A CommonJS shim that loads the pool's worker module with `import()`. Piscina loads its entry file with `require`, and Node
 * aborts the whole process if a thread is terminated while it links an ES module that was loaded with `require`.
 */
module.exports = async (task: unknown): Promise<unknown> => {
  const { workerData } = require('node:worker_threads') as typeof import('node:worker_threads');
  return (await import(workerData.module)).runSeeds(task);
};
