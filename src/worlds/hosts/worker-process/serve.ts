// The process in which tests run in virtual time: it sees Node's internals, and has the time zone of the test and always the same language.

import { outsider } from '../../../core/determinism/thread-state.ts';
import type { TestListeners } from '../../../core/function-test/run/task.ts';
import { projectsHaveChanged } from '../../node/files/project-folders.ts';
import { declaredIn, runInVirtualTime } from '../virtual-time/run-in-virtual-time.ts';
import { answering, failedBy, watchProcess } from './answering.ts';
import { isReply, type Reply, sayAfter } from './conversation.ts';
import type { Answer, News, Question, RunQuestion, SpecQuestion, SpecResult } from './messages.ts';

/** Events that are sent together. */
const BATCH = 500;

watchProcess();

const send = process.send!.bind(process);
const report = (news: News) => void send(news);
process.on('message', (question: Question | Reply) => {
  if (isReply(question)) return;
  answering(() => answer(question)).catch((error) => report(failedBy(error)));
});

async function answer(question: Question): Promise<void> {
  if (question === 'is outdated') return report({ isOutdated: projectsHaveChanged() });
  if ('declaredIn' in question)
    return report({ declared: await declaredIn(question.declaredIn, question.variables) });
  const events = inBatches((some) => report({ events: some }));
  const all = inBatches((some) => report({ happenings: some }));
  sayAfter(events.flush);
  const result = await run(question, {
    onEvent: outsider(events.add),
    onHappening: question.happenings ? outsider(all.add) : undefined,
    halt: question.halt,
    onRestart() {
      events.flush();
      report({ restarted: true });
    },
  });
  events.flush();
  all.flush();
  report(result);
}

async function run(question: RunQuestion | SpecQuestion, listeners: TestListeners): Promise<Answer> {
  if ('run' in question) {
    const { history: _, ...result } = await runInVirtualTime({ ...question.run, ...listeners });
    return result;
  }
  const { perform } = (await import(question.module)) as SpecPerformer;
  return perform(question, listeners);
}

/** A module that performs specs. */
interface SpecPerformer {
  perform(question: SpecQuestion, listeners: TestListeners): Promise<SpecResult>;
}

function inBatches(pass: (some: never[]) => void) {
  let some: unknown[] = [];
  const flush = () => {
    pass(some as never[]);
    some = [];
  };
  const add = (one: unknown): void => {
    if (some.push(one) === BATCH) flush();
  };
  return { add, flush };
}
