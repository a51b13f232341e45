import { expect, test } from 'vitest';
import { DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { setFull } from '../../checkers/sets/set-full.ts';
import { historyOf } from '../../histories/builder.ts';
import type { OpEvent } from '../../histories/op.ts';
import type { Fault } from '../../src/core/faults/fault.ts';
import type { DiskEvent, FileRanges } from '../../src/core/faults/storage/disk-event.ts';
import type { DataTrail } from '../../src/core/world/data-trail.ts';
import type { LostWrite } from '../../src/report/lost-write.ts';
import { explainedBy } from '../../src/report/trail/followed-write.ts';
import { Observations } from '../../src/report/trail/observations.ts';
import { trailOf } from '../../src/report/trail/trail.ts';
import type { MachineDisk } from '../../src/worlds/sim/machine.ts';
import { FileCopies } from '../../src/worlds/sim/trace/file-copies.ts';

const S = 1e9;

/** The events of a replay that follows a value. The value is written from 1 s to 2 s, and missed at 20 s. */
class Replay {
  private readonly observations = new Observations();
  private readonly events: OpEvent[] = [];
  private readonly disks = new Map<string, FileCopies>();
  private copies = 0;

  send(at: number, from: string, node: string, isDelivered = true): this {
    const data = { kind: 'message', from, content: null, isDelivered, isAmbiguous: false } as const;
    this.observations.listen({ time: at * S, what: 'data', node, data });
    return this;
  }

  fault(at: number, kind: string, value: object): this {
    const time = at * S;
    this.observations.listen({ time, what: 'fault', fault: { kind, ...value } as Fault, answer: null });
    for (const type of ['invoke', 'info'] as const)
      this.events.push({ time, process: 'nemesis', type, f: kind, value });
    return this;
  }

  losePower(at: number, node: string, ...files: string[]): this {
    for (const file of files) this.call(at, node, { call: 'lost', file, ranges: [] });
    return this.fault(at, 'disk/lose-unsynced', { node });
  }

  /** `unsynced` is what the disk reports after the call. */
  call(at: number, node: string, event: DiskEvent, unsynced: readonly FileRanges[] = []): this {
    this.diskOf(node).observe(event, { unsyncedData: () => unsynced } as MachineDisk, at * S);
    return this;
  }

  write(at: number, node: string, file: string, isMatch = true): this {
    this.call(at, node, { call: 'create', file });
    this.diskOf(node).add({ kind: 'copy', id: this.copies++, file, isMatch, written: at * S }, [0, 7]);
    return this;
  }

  /** Replaces the file `state` atomically, up to the sync of its directory. */
  replace(at: number, node: string, hasValue = true): this {
    if (hasValue) this.write(at, node, 'new');
    this.call(at, node, { call: 'synced', file: 'new', failed: false }, [{ file: 'new', ranges: [] }]);
    return this.call(at, node, { call: 'rename', file: 'new', to: 'state' });
  }

  save(at: number, node: string): this {
    return this.replace(at, node).call(at, node, { call: 'synced', file: '.', failed: false });
  }

  trail(more: Partial<LostWrite> = {}): DataTrail {
    const lost = { value: 'order-1', operation: { start: S, end: 2 * S }, missed: 20 * S, isCertain: true };
    return trailOf({ ...lost, ...more }, this.observations, historyOf(this.events))!;
  }

  private diskOf(node: string): FileCopies {
    return this.disks.getOrInsertComputed(
      node,
      () => new FileCopies((data) => this.observations.listen({ time: 0, what: 'data', node, data })),
    );
  }
}

const received = () => new Replay().send(1, 'client', 'n1');
const textOf = ({ steps, conclusion }: DataTrail) =>
  [...steps.map(({ text }) => text), ...conclusion].join('\n');

test('a power loss of a node that only redirected the client is not mentioned', () => {
  const replay = received().send(1.1, 'client', 'n2').save(1.2, 'n2').replace(5, 'n2', false);
  const trail = replay.losePower(9, 'n1').trail();
  expect(textOf(trail)).not.toContain('power');
  expect(trail.conclusion).toEqual(['n2 itself replaced state, which held its last copy, at 5.000 s.']);
});

test.each<[string, (replay: Replay) => Replay]>([
  ['a later file with its former name', (replay) => replay.write(3, 'n1', 'new').losePower(3, 'n1', 'new')],
  ['the rename of a newer copy', (replay) => replay.replace(3, 'n1').losePower(3, 'n1', 'new', 'state')],
])('a durable copy survives the loss of %s', (_, lose) => {
  const trail = lose(received().save(1, 'n1')).trail();
  expect(trail.culprit).toBeUndefined();
  expect(trail.conclusion[0]).toContain('they were still in state on n1');
});

test('a power loss that the value survived on its node is not blamed', () => {
  const replay = received().save(1, 'n1').write(3, 'n1', 'new').losePower(3, 'n1', 'new');
  expect(replay.save(4, 'n1').replace(5, 'n1', false).trail().culprit).toBeUndefined();
});

test('a power loss that destroys the only copy is blamed, unless a later read returned the value', () => {
  const replay = received().write(1, 'n1', 'log').losePower(3, 'n1', 'log').losePower(6, 'n1');
  expect(replay.trail().culprit).toEqual({ kind: 'disk/lose-unsynced', time: 3 * S });
  const trail = replay.trail({ seen: 4 * S });
  expect(trail.culprit).toBeUndefined();
  expect(trail.conclusion[0]).toMatch(/^It is unknown .* a read at 4.000 s still returned it/);
});

test('a value in memory is erased by a crash of its node, but not of a proxy', () => {
  const proxied = () => received().send(1.1, 'n1', 'n2');
  expect(proxied().losePower(3, 'n2').losePower(6, 'n1').trail().culprit?.time).toBe(3 * S);
  const text = textOf(proxied().losePower(6, 'n1').trail());
  expect(text).toContain('It is unknown when and where the value was lost');
  expect(text).not.toContain('power');
});

test('a value that never left its node is explained by the partition of that link, not by a later crash', () => {
  const trail = new Replay()
    .fault(0.2, 'network/cut', { grudge: { n2: ['n1'] } })
    .fault(0.4, 'network/cut', { grudge: { n2: ['n3'] } })
    .fault(0.6, 'network/shape', { links: [['n1', 'n2']] })
    .send(1, 'client', 'n1')
    .write(1, 'n1', 'access.log', false)
    .send(1.1, 'n1', 'n2', false)
    .losePower(9, 'n1', 'access.log')
    .trail();
  expect(trail.culprit).toEqual({ kind: 'network/cut', time: 0.2 * S });
  expect(textOf(trail)).not.toMatch(/power|loses/);
});

test('a partition is not blamed for the messages to a node that was already down', () => {
  const replay = received()
    .losePower(1.2, 'n2')
    .fault(1.4, 'network/cut', { grudge: { n2: ['n1'] } });
  const { conclusion } = replay.send(1.5, 'n1', 'n2', false).trail();
  expect(conclusion.at(-1)).toBe('It was not seen to reach n2: n2 was down after the power loss at 1.200 s.');
});

test('a trail belongs only to the violations about its write', () => {
  const operations: [f: string, key: string, value: unknown][] = [
    ['add', 'a', 7],
    ['add', 'a', 8],
    ['add', 'b', 7],
    ['read', 'a', []],
    ['read', 'b', []],
  ];
  const history = historyOf(
    operations.flatMap(([f, key, value], i): OpEvent[] => [
      { time: i * S, process: 0, type: 'invoke', f, key, value: f === 'read' ? null : value },
      { time: i * S + 1, process: 0, type: 'ok', f, key, value },
    ]),
  );
  const verdict = setFull().check(history, { budget: DEFAULT_BUDGET });
  const explained = (value: string) =>
    verdict.anomalies.map(explainedBy({ value, steps: [], conclusion: [] }, [verdict], history));
  expect(explained('7')).toEqual([true, false, false]);
  expect(explained('9')).toEqual([false, false, false]);
});
