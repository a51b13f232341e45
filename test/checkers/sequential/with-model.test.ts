import { expect, test } from 'vitest';
import { sequential } from '../../../checkers/sequential/sequential.ts';
import { check, historyWith, type StoryOp } from '../story.ts';

const put = (process: number, argument: string): StoryOp => ({ process, f: 'put', argument });
const get = (process: number, result: string): StoryOp => ({ process, f: 'get', result });
const isValid = (...ops: StoryOp[]) => check(sequential({ model: 'key-value' }), historyWith(...ops)).valid;

test('a write of the current value may take effect later, after another write', () => {
  expect(isValid(put(1, 'a'), put(2, 'a'), get(3, 'a'), put(3, 'b'), get(3, 'a'))).toBe(true);
});

test('a single write cannot take effect both before and after another write', () => {
  expect(isValid(put(1, 'a'), get(3, 'a'), put(3, 'b'), get(3, 'a'))).toBe(false);
});
