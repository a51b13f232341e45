// Ways to start worker.mjs. Each ignores its output and its errors, and resolves when it has ended.
import { fork, spawn } from 'node:child_process';
import cluster from 'node:cluster';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';

const WORKER = fileURLToPath(new URL('worker.mjs', import.meta.url));
const SILENT = { stdio: 'ignore' };

const STARTS = {
  child: (place) => fork(WORKER, [place], { execArgv: [], stdio: ['ignore', 'ignore', 'ignore', 'ipc'] }),
  'child-without-environment': (place) => spawn(process.execPath, [WORKER, place], { ...SILENT, env: {} }),
  grandchild: (place) => spawn('sh', ['-c', `${process.execPath} ${WORKER} ${place}; true`], SILENT),
  'cluster-worker'(place) {
    cluster.setupPrimary({ exec: WORKER, args: [place], execArgv: [], silent: true });
    return cluster.fork();
  },
  thread: (place) => new Worker(WORKER, { argv: [place], execArgv: [] }),
};

export function spawnWorker(how, place) {
  return new Promise((resolve) =>
    STARTS[how](place)
      .on('error', () => {})
      .on('exit', resolve),
  );
}
