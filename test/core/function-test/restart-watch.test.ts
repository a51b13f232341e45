import { expect, test } from 'vitest';
import type { Op } from '../../../histories/op.ts';
import { HEAL } from '../../../src/core/controller/interpreter.ts';
import { RestartWatch } from '../../../src/core/function-test/run/restart-watch.ts';

const http = (status: number, body: string) => `HTTP/1.1 ${status} X\r\nDate: Mon\r\n\r\n${body}`;

function watched() {
  const watch = new RestartWatch();
  const fault = (f: string) =>
    watch.onEvent({ process: 'nemesis', type: 'invoke', f, value: { node: 'a' } } as Op);
  const respond = (host: string, responses: readonly string[], path = '/id') => {
    const { client, server } = watch.onConnection('test', host, 80);
    for (const response of responses) {
      server.onReceive(Buffer.from(`GET ${path} HTTP/1.1`));
      for (const character of response) server.onWrite(Buffer.from(character));
      client.onReceive();
    }
  };
  return { watch, fault, respond };
}

test.each([
  ['a known error', [], [http(429, '')], false],
  ['an unknown status', [http(200, '1')], Array(3).fill(http(423, '1')), false],
  ['an error in the body', [http(200, '{"id":1}')], Array(3).fill(http(200, '{"id":null}')), false],
  ['the response of the first startup', ['wait 2', 'wait 1', '7'], ['wait 3', 'wait 2', 'wait 1'], false],
  [
    'a usual response after many rejections',
    ['7'],
    [...Array(900).fill('wait'), ...Array(9).fill('8')],
    true,
  ],
  ['one new response', [http(201, 'paid')], [http(200, 'duplicate')], true],
  ['only ignored conflicts', [http(201, 'paid')], Array(5).fill(http(409, 'warming up')), false],
  ['a new status with varying words', [http(200, '1')], ['ab', 'cd', 'ef'].map((id) => http(409, id)), false],
  ['varying data', ['ab'], ['cd', 'ef', 'gh', 'ij'], true],
])('a restarted host with %s', (_, before, after, serves) => {
  const { watch, fault, respond } = watched();
  respond('a', before);
  fault('process/start');
  respond('a', [http(200, 'ok')], '/health');
  respond('a', after);
  expect(watch.milestones(false).includes('a: response')).toBe(serves);
  expect(watch.milestones(false).includes('a: response on GET /id')).toBe(serves);
  expect(watch.milestones(true)).toContain('a: response');
});

test('an invariant is credited to the replica that responded last', () => {
  const { watch, fault, respond } = watched();
  fault('process/start');
  respond('a', ['wait']);
  respond('b', ['1']);
  watch.onProgress('always unique', 'test');
  expect(watch.milestones(false)).not.toContain('a: response, then always unique');
  respond('a', ['1']);
  watch.onProgress('always unique', 'test');
  expect(watch.milestones(false)).toContain('a: response, then always unique');
});

test('a response after healing does not replace one under load', () => {
  const { watch, fault, respond } = watched();
  fault('process/kill');
  fault(HEAL);
  respond('a', ['1']);
  expect(watch.milestones(false)).toEqual([
    'a: response after healing',
    'a: response after healing on GET /id',
  ]);
});

test('new responses that the test checks are no rejections', () => {
  const { watch, fault, respond } = watched();
  respond('a', ['fresh 1']);
  fault('process/start');
  for (const id of [2, 3, 4]) {
    respond('a', [`recovered ${id}`]);
    watch.onProgress('always unique', 'test');
  }
  expect(watch.milestones(false)).toContain('a: response');
});
