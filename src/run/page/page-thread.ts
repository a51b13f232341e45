import { writeFileSync } from 'node:fs';
import { parentPort } from 'node:worker_threads';
import { html } from '../../report/html/html.ts';
import { borrowProcesses } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import { describeError } from '../perform/describe-error.ts';
import { beginTask } from '../pool/begin-task.ts';
import { newRun } from './new-run.ts';
import type { PackedRun } from './packed-run.ts';
import type { PageMessage, PageThreadTask } from './page-task.ts';
import { recordedHistory } from './recorded-history.ts';
import { storedRun } from './stored-run.ts';

// The worker thread that writes a page. A trace needs a lot of memory, and running out must not end the calling thread.

const send = (message: PageMessage) => parentPort!.postMessage(message);
try {
  const { file, momus, runs, loan } = beginTask<PageThreadTask>();
  borrowProcesses(loan);
  const packed: PackedRun[] = [];
  for (const run of runs) {
    // In a comparison, a run that no longer replays is still worth showing: it may predate a fix.
    if ('folder' in run) packed.push(await storedRun(run.folder, momus, runs.length > 1, run.follows));
    else if ('history' in run) packed.push(await recordedHistory(run, momus));
    else packed.push(await newRun(run, momus));
  }
  const title = [...new Set(packed.map((run) => run.title))].join(' and ');
  writeFileSync(
    file,
    html(
      title,
      packed.map((run) => run.packed),
    ),
  );
  send('written');
} catch (error) {
  send({ failed: describeError(error) });
}
