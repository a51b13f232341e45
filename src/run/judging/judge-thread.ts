import { parentPort } from 'node:worker_threads';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { runChecker } from '../../../checkers/compose.ts';
import { History } from '../../../histories/history.ts';
import type { Registry } from '../../core/spec/registry.ts';
import { resolveSpec } from '../../core/spec/resolve.ts';
import { beginTask } from '../pool/begin-task.ts';
import { registryWith } from '../user-files/registry-with.ts';
import { checkersOf } from './judge.ts';
import type { JudgeMessage, JudgeTask } from './judge-task.ts';

// The worker thread that judges a spec test's run. It can run out of memory without ending the run's own thread.

const { spec, columns, from } = beginTask<JudgeTask>();
const history = new History(columns);
const registry: Registry = await registryWith(spec);
const checkers = checkersOf(resolveSpec(spec, registry));
const send = (message: JudgeMessage) => parentPort!.postMessage(message);
send('begun');
for (const checker of checkers.slice(from)) send(runChecker(checker, history, { budget: DEFAULT_BUDGET }));
