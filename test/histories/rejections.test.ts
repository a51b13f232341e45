import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { mostlyFailed } from '../../checkers/any-run/mostly-failed.ts';
import { historyOf } from '../../histories/builder.ts';
import { encodeEvent } from '../../histories/encode.ts';
import { readHistory } from '../../histories/read.ts';
import { type Completed, MISMATCH, rejectionOf, STANDARD_ERRORS } from '../../histories/rejections.ts';
import { outcomeOf } from '../../src/core/controller/outcome.ts';
import type { Completion } from '../../src/core/world/client.ts';
import { CONTRACTS } from '../../workloads/operations/contracts.ts';
import { temporaryFolder } from './temporary.ts';

const temporary = temporaryFolder();

test.each<[Completed, string | undefined]>([
  [{ type: 'fail', error: 'mismatch' }, 'condition'],
  [{ type: 'fail', error: 'precondition-failed' }, 'condition'],
  [{ type: 'info', error: 'mismatch' }, undefined],
  [{ type: 'fail', error: 'taken' }, undefined],
  [{ type: 'fail', error: 'taken', rejection: 'contention' }, 'contention'],
  [{ type: 'fail', error: 'taken', marks: { rejection: 'decision' } }, 'decision'],
])('%j is the rejection %s', (completion, rejection) => {
  expect(rejectionOf(completion)).toBe(rejection);
});

test("only a workload's contract can define a standard error", () => {
  const operations = Object.values(CONTRACTS).flatMap((contract) => Object.values(contract.operations));
  const defined = [...MISMATCH, ...operations.flatMap(({ fails = [] }) => fails)];
  expect([...STANDARD_ERRORS.keys()].filter((error) => !defined.includes(error))).toEqual([]);
});

test('a stored history keeps a declared rejection', async () => {
  const event = { process: 0, f: 'cas', value: [1, 2] };
  const history = historyOf([
    { ...event, time: 0, type: 'invoke' },
    { ...event, time: 1, type: 'fail', error: 'other-value', marks: { rejection: 'condition' } },
  ]);
  const text = `${encodeEvent(history, 0)}\n${encodeEvent(history, 1)}\n`;
  const failuresIn = async (stored: string) => {
    writeFileSync(temporary('history.jsonl'), stored);
    return mostlyFailed((await readHistory(temporary('history.jsonl'))).history);
  };
  expect(await failuresIn(text)).toEqual([]);
  expect(await failuresIn(text.replace(',"rejection":"condition"', ''))).toHaveLength(1);
});

test.each([
  { type: 'fail', rejection: 'conditon' },
  { type: 'info', rejection: 'condition' },
])('a client must not return %j', (completion) => {
  const origin = { f: 'cas', process: 0, node: 'n1' };
  expect(() => outcomeOf(completion as Completion, origin)).toThrow('only "fail" can have a rejection');
});
