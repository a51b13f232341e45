// @module-tag slow
import { expect, test } from 'vitest';
import { parseNemeses } from '../../../src/core/spec/nemesis-text.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { RunPool } from '../../../src/run/pool/run-pool.ts';
import { registry } from '../../../src/run/registry.ts';
import type { Chunk } from '../../../src/search/campaign/chunk.ts';
import { localExecutor } from '../../../src/search/campaign/local-executor.ts';
import { causesOf } from '../../../src/search/findings/causes.ts';
import { Findings } from '../../../src/search/findings/findings.ts';
import { ReductionQueue } from '../../../src/search/findings/reduction-queue.ts';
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
function queueOf(findings: Findings, store?: Store, runTime = () => 5 * MINUTE) {
  return new ReductionQueue(findings, store!, { limit: 10 * MINUTE, elapsed: () => 5 * MINUTE, runTime });
}

function offer(queue: ReductionQueue, kind: string, events = 1) {
  const causes = [{ id: kind, subject: 'raft', symptom: kind, kind, faults: [] }];
  queue.offer({ cell: 'c', run: kind, events, causes } as never, { resolved } as never);
}

test.each([
  [undefined, [false, false, true]],
  [[{ id: 'abcdef01', subject: 'raft' }], [false, true, true]],
])(
  'with the known findings %j, a reduction waits until the runs have paid for the earlier trials',
  (known, due) => {
    const findings = new Findings(known);
    findings.addReduction('earlier', { trials: 5, took: MINUTE });
    const isDueAfter = (minutes: number, isFinal = false) => {
      const queue = queueOf(findings, undefined, () => minutes * MINUTE);
      offer(queue, 'lost');
      return queue.isDue(10, isFinal);
    };
    expect([0.5, 5, 6].map((minutes) => isDueAfter(minutes))).toEqual(due);
    expect(isDueAfter(0.5, true)).toBe(true);
  },
);

test('wrong data is reduced before cheaper crashes and outages', async () => {
  const store = new Store(temporary('empty'));
  const queue = queueOf(new Findings(), store);
  for (const [kind, events] of Object.entries({ crashed: 1, 'never-recovered': 2, lost: 9 }))
    offer(queue, kind, events);
  const options = { isFinal: false, isStopped: () => false, onOtherFailure() {} };
  const next = async () => (await queue.perform(undefined as never, options))![0];
  expect([await next(), await next(), await next()]).toEqual(['lost', 'crashed', 'never-recovered']);
});

test('a reduction that runs out of time keeps its smallest run, and does not claim that its faults are needed', async () => {
  const executor = localExecutor(new RunPool({ threads: 1 }));
  try {
    const seeds = Array.from({ length: 30 }, (_, i) => i + 1);
    const { line, whole } = (
      await executor.perform({ cell: 'c', spec: resolved.spec, seeds, untilInvalid: true })
    ).at(-1)!;
    const causes = causesOf(resolved, whole!.outcome, historyOf(whole!));
    const reduce = async (took: number) => {
      const [findings, store] = [new Findings(), new Store(temporary(`store-${took}`))];
      store.prepare();
      const failing = { ...line, causes, run: store.keep(whole!.outcome, whole!.history, {}) };
      findings.add(failing, resolved.spec, causes);
      const queue = queueOf(findings, store);
      queue.offer(failing, { resolved } as never, whole);
      const perform = async (chunk: Chunk) =>
        (await executor.perform(chunk)).map((report) => ({ ...report, took }));
      const [id, reduction] = (await queue.perform(
        { ...executor, perform },
        { isFinal: false, isStopped: () => false, onOtherFailure() {} },
      ))!;
      findings.addReduction(id, reduction);
      return { reduction, finding: findings.of(id)! };
    };
    const [complete, short] = [await reduce(1), await reduce(10_000)];
    expect(complete.finding).toMatchObject({ isReduced: true, needs: ['partition'] });
    expect(short.reduction.trials).toBeLessThan(complete.reduction.trials!);
    expect(short.reduction.took).toBeLessThan(0.25 * 10 * MINUTE);
    expect(short.finding).toMatchObject({ isReduced: false, needs: ['partition', 'pause'] });
    expect(short.finding.smallest).toMatch(/-reduced$/);
  } finally {
    await executor.close();
  }
});
