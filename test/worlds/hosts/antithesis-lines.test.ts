// @module-tag slow
import { appendFileSync, closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { promises } from '../../../checkers/any-run/promises.ts';
import { historyOf } from '../../../histories/builder.ts';
import { LineReader } from '../../../src/core/function-test/program-messages/line-reader.ts';
import type { Message } from '../../../src/core/function-test/program-messages/messages.ts';
import { JsonLines } from '../../../src/core/text/json-lines.ts';
import { OverwrittenFile } from '../../../src/worlds/local/hosts/overwritten-file.ts';
import { check } from '../../checkers/story.ts';
import { project } from '../node/project.ts';

/** A line as the SDKs write it. */
function assertion(kind: string, message: string, more: object = {}): string {
  const type = kind.includes('each') ? 'reachability' : kind.toLowerCase();
  return JSON.stringify({
    antithesis_assert: {
      ...{ hit: true, must_hit: kind !== 'Unreachable', assert_type: type, display_type: kind },
      ...{ message, condition: true, id: message, details: null },
      location: { file: '/app/shop.py', function: 'buy', class: '', begin_line: 12, begin_column: 0 },
      ...more,
    },
  });
}

test('assertions of Antithesis’ SDKs are promises, also those to which no run ever comes', () => {
  const reader = new LineReader('shop', 'lines/1');
  const lines = [
    '{"antithesis_sdk":{"language":{"name":"Python"},"sdk_version":"0.2.0","protocol_version":"1.0.0"}}',
    assertion('Always', 'stock', { condition: false, details: { left: -1, right: 0 } }),
    '{"antithesis_guidance":{"guidance_type":"numeric","message":"stock","id":"stock","maximize":false,"hit":true}}',
    assertion('Unreachable', 'paid twice'),
    assertion('Always', 'never checked', { hit: false }),
    assertion('Always', 'may be left out', { hit: false, must_hit: false }),
    assertion('Unreachable', 'as it should be', { hit: false }),
    assertion('Sometimes', 'sold out', { hit: false }),
    assertion('Sometimes', 'sold out', { condition: false }),
    assertion('Reachable', 'tried again', { hit: false }),
    assertion('Reachable', 'opened'),
  ];
  const notes = lines.map((line) => reader.read(line) as Extract<Message, { f: string }> | null);
  const said = notes.filter((note) => note !== null);
  const verdict = check(
    promises(),
    historyOf(said.map(({ f, value }, time) => ({ process: 'nemesis', type: 'info', f, value, time }))),
  );
  expect(verdict.anomalies.map(({ message }) => message)).toEqual([
    expect.stringMatching(/^"stock" did not hold at .* \(shop.py:12\): \{ left: -1, right: 0 \}$/),
    expect.stringMatching(/^"paid twice" was reached at .* \(shop.py:12\)$/),
  ]);
  expect(verdict.reached).toEqual({
    '"stock" was never checked': true,
    '"never checked" was never checked': false,
    '"sold out" never happened': false,
    '"tried again" was never reached': false,
    '"opened" was never reached': true,
  });
  expect(reader.read('{"opened":{"at":"nine"}}')).toEqual({
    f: 'event',
    value: { event: 'opened', details: { at: 'nine' } },
  });
  expect(reader.read('{"antithesis_assert":{"hit":true}}')).toMatchObject({ f: 'line/unread' });
});

test('no line is lost where processes write over each other’s lines', () => {
  const path = join(project({}), 'lines');
  const file = new OverwrittenFile(path);
  const line = (text: string) => `${JSON.stringify({ text })}\n`;
  const first = openSync(path, 'w');
  writeSync(first, line('a rather long one'));
  writeSync(first, line('b').slice(0, 4));
  expect(file.take()).toEqual([line('a rather long one').trim()]);
  const second = openSync(path, 'w');
  writeSync(second, line('c'));
  writeSync(first, line('b').slice(4));
  appendFileSync(path, line('d'));
  expect(file.take()).toEqual(expect.arrayContaining([line('c').trim(), line('d').trim()]));
  writeSync(second, line('e'));
  expect(file.take()).toEqual([line('e').trim()]);
  closeSync(first);
  closeSync(second);
});

test.each([
  ['{"started": null}', 'started', null],
  ['{"round": 3}', 'round', 3],
  ['{"event": {"kind": "vote"}}', 'event', { kind: 'vote' }],
])('%s is an event of an SDK', (line, event, details) => {
  expect(new LineReader('shop', 'lines/1').read(line)).toEqual({ f: 'event', value: { event, details } });
});

test('objects that concurrent threads write on one line are read separately', () => {
  const objects = ['{"a": {"text": "}{"}}', '{ "b": null}', '{"c": "\\"}"}'];
  const text = `${objects[0]}${objects[1]} ${objects[2]}\n\n\n`;
  expect(new JsonLines().add(Buffer.from(text))).toEqual(objects);
  const path = join(project({}), 'lines');
  const file = new OverwrittenFile(path);
  appendFileSync(path, text);
  expect(file.take()).toEqual(objects);
});

test('the Go SDK’s complaint about a build without cgo is no assertion of the program', () => {
  const line = assertion('Always', 'Go application under test compiled with CGO enabled', {
    condition: false,
  });
  expect(new LineReader('shop', 'lines/1').read(line)).toBeNull();
});
