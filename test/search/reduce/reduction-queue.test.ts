// @module-tag slow
import { expect, test } from 'vitest';
import { parseNemeses } from '../../../src/core/spec/nemesis-text.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { causesOf } from '../../../src/findings/causes-of.ts';
import { classId } from '../../../src/findings/finding-id.ts';
import { Findings } from '../../../src/findings/findings.ts';
import { RunPool } from '../../../src/run/pool/run-pool.ts';
import { registry } from '../../../src/run/registry.ts';
import type { Chunk } from '../../../src/search/executor/chunk.ts';
import { localExecutor } from '../../../src/search/executor/local-executor.ts';
import { performReduction } from '../../../src/search/reduce/perform-reduction.ts';
import { ReductionQueue } from '../../../src/search/reduce/reduction-queue.ts';
import { historyOf } from '../../../src/search/shrink/trial-runs.ts';
import { Store } from '../../../src/store/store.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();
const MINUTE = 60_000;
const resolved = resolveSpec(
  {
    system: 'raft',
    bugs: ['stale-leader-read'],
    nemeses: [
      'partition:kinds=leader,interval=300ms,duration=1s',
      'pause:duration=10ms,interval=300ms',
      'kill:duration=10ms,interval=600ms,targets=one',
    ].flatMap((text) => parseNemeses(text)),
    nodes: 3,
    concurrency: 6,
    rate: 60,
    timeLimit: 4e9,
    recovery: 0,
    settle: 2e8,
    seed: 1,
  },
  registry,
);

/** A queue in the sixth minute of a ten-minute campaign. */
function queueOf(findings: Findings, elapsed = 5 * MINUTE, mustFinish = false) {
  return new ReductionQueue(
    findings,
    {
      limit: 10 * MINUTE,
      elapsed: () => elapsed,
      runTime: () => elapsed,
    },
    mustFinish,
  );
}

function offer(queue: ReductionQueue, symptom: string, kind: string, faults: string[] = [], events = 1) {
  const causes = [{ id: `${kind} ${faults}`, subject: 'raft', symptom, kind, summary: kind, faults }];
  queue.offer({ testId: 'c', run: kind, events, causes } as never, resolved);
}

const takeAll = (
  queue: ReductionQueue,
  phase: Parameters<ReductionQueue['take']>[0] = 'between runs',
): string[] => {
  const next = queue.take(phase, 10);
  return next === undefined ? [] : [next.cause.id, ...takeAll(queue, phase)];
};

test('failures of different symptoms are judged at once: losses first, and among them the mildest faults', () => {
  const queue = queueOf(new Findings());
  offer(queue, 'crashed oops', 'crashed');
  offer(queue, 'never-recovered', 'never-recovered');
  offer(queue, 'stale data', 'stale-read');
  offer(queue, 'lost data', 'lost', ['kill'], 2);
  offer(queue, 'lost data', 'lost', ['pause'], 9);
  expect(takeAll(queue)).toEqual(['lost pause', 'never-recovered ', 'crashed ']);
});

test('a run that is withdrawn stays only if a known finding may explain it, or if it will become an entry', () => {
  const left = (findings: Findings, mustFinish = false) => {
    const queue = queueOf(findings, 5 * MINUTE, mustFinish);
    const cause = { id: 'a', subject: 'raft', symptom: 'lost data', kind: 'lost', faults: ['kill'] };
    const line = { testId: 'c', run: 'a', events: 1, causes: [cause] } as never;
    queue.offer(line, resolved);
    queue.withdraw(line);
    return takeAll(queue);
  };
  const known = [{ id: classId('raft', 'lost data', 'delay'), needs: 'delay' }];
  expect([left(new Findings()), left(new Findings(known as never)), left(new Findings(), true)]).toEqual([
    [],
    ['a'],
    ['a'],
  ]);
});

test('an outage waits for the second half of the time limit, and wrong data does not', () => {
  const queue = queueOf(new Findings(), MINUTE);
  offer(queue, 'outage', 'never-recovered');
  offer(queue, 'lost data', 'lost');
  expect(takeAll(queue)).toEqual(['lost ']);
  expect(takeAll(queue, 'after the runs')).toEqual(['never-recovered ']);
});

test('an outage gets a smaller share than wrong data, and does not hold up a failure that may be known', () => {
  const queue = queueOf(new Findings([{ id: classId('raft', 'lost data', 'delay'), needs: 'delay' }]));
  queue.spent = 3 * MINUTE;
  offer(queue, 'outage', 'never-recovered');
  offer(queue, 'stale data', 'stale-read', ['kill']);
  offer(queue, 'lost data', 'lost', ['pause', 'kill']);
  expect(takeAll(queue).sort()).toEqual(['lost pause,kill', 'stale-read kill']);
  expect(takeAll(queue, 'after the runs')).toEqual(['never-recovered ']);
});

test('a failure that may be known is judged although the share of reductions is used up, and after the time limit', () => {
  for (const phase of ['between runs', 'overdue'] as const) {
    const queue = queueOf(new Findings([{ id: classId('raft', 'lost data', 'delay'), needs: 'delay' }]));
    queue.spent = 60 * MINUTE;
    offer(queue, 'crashed oops', 'crashed');
    offer(queue, 'lost data', 'lost', ['pause']);
    offer(queue, 'lost data', 'lost', ['pause', 'kill']);
    expect(queue.isUndecided).toBe(true);
    expect(takeAll(queue, phase)).toEqual(['lost pause', 'lost pause,kill']);
  }
});

test('a reduction that runs out of time keeps its smallest run, and does not claim that its faults are needed', async () => {
  const executor = localExecutor(new RunPool({ threads: 1 }));
  try {
    const seeds = Array.from({ length: 30 }, (_, i) => i + 1);
    const { line, whole } = (
      await executor.perform({ testId: 'c', spec: resolved.spec, seeds, untilInvalid: true })
    ).at(-1)!;
    const causes = causesOf(resolved, whole!.outcome, historyOf(whole!));
    const reduce = async (took: number) => {
      const [findings, store] = [new Findings(), new Store(temporary(`store-${took}`))];
      store.prepare();
      const failing = { ...line, causes, run: store.keep(whole!.outcome, whole!.history, {}) };
      findings.add(failing, resolved.spec, causes);
      const queue = queueOf(findings);
      queue.offer(failing, resolved, whole);
      const perform = async (chunk: Chunk) =>
        (await executor.perform(chunk)).map((report) => ({ ...report, took }));
      const reduction = (await performReduction(queue.take('between runs', 1)!, {
        findings,
        queue,
        store,
        executor: { ...executor, perform },
        width: 1,
        isFinal: false,
        isStopped: () => false,
        isOverdue: () => false,
        onOtherFailure() {},
      }))!;
      findings.addReduction('first', reduction);
      return { reduction, finding: findings.all[0]! };
    };
    const [complete, short] = [await reduce(1), await reduce(2 * MINUTE)];
    expect(complete.finding).toMatchObject({ isReduced: true, needs: ['partition'] });
    expect(short.reduction.took).toBeLessThan(complete.reduction.trials! * 2 * MINUTE);
    expect(short.finding).toMatchObject({ isReduced: false, reduction: 'unfinished' });
    expect(short.finding.smallest).toBeDefined();
  } finally {
    await executor.close();
  }
});
