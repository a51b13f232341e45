import { parentPort } from 'node:worker_threads';
import { beginTask } from '../../../run/pool/begin-task.ts';
import { checkHistory } from './check-history.ts';

// The worker thread of `momus check`. It can run out of memory without ending the process.
await checkHistory(beginTask(), (message) => parentPort!.postMessage(message));
