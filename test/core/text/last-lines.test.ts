import { expect, test } from 'vitest';
import { lastToShow } from '../../../src/core/text/last-lines.ts';

const shown = (log: string, count = 3) => {
  const lines = log.split('\n');
  return lastToShow(lines, count).map((i) => lines[i]);
};

const CRASH = `listening
node:events:502
      throw er; // Unhandled 'error' event
      ^

Error: connect ECONNREFUSED 10.0.0.2:5432
    at TCPConnectWrap.afterConnect [as oncomplete] (node:net:1611:16)
Emitted 'error' event on Client instance at:
    at Socket.<anonymous> (file:///app/client.mjs:6:51) {
  errno: -111,
  code: 'ECONNREFUSED',
  address: '10.0.0.2',
  port: 5432
}

Node.js v20.20.2`;

test('the last lines that are not empty are shown', () => {
  expect(shown('a\nb\n\nc\n  d\n ')).toEqual(['b', 'c', '  d']);
  expect(shown('a')).toEqual(['a']);
  expect(shown('')).toEqual([]);
});

test('an error printed last is shown from its message on, without calls inside Node', () => {
  expect(shown(CRASH).slice(0, 3)).toEqual([
    'Error: connect ECONNREFUSED 10.0.0.2:5432',
    "Emitted 'error' event on Client instance at:",
    '    at Socket.<anonymous> (file:///app/client.mjs:6:51) {',
  ]);
});

test('an assertion is shown from its message on, though that has several lines', () => {
  const log = `started
AssertionError [ERR_ASSERTION]: Expected values to be equal:

{
  a: 1
}

should equal

{
  a: 2
}
    at main.mjs:2:24 {
  code: 'ERR_ASSERTION',
  operator: 'deepEqual'
}`;
  expect(shown(log)[0]).toMatch(/^AssertionError/);
});

test('an error of which a program has printed the end long ago takes no place', () => {
  expect(shown(`${CRASH}\na\nb\nc`)).toEqual(['a', 'b', 'c']);
});

test('of a file that is no JavaScript the line is shown', () => {
  const log =
    "/app/bad.cjs:2\nconst b = ;\n          ^\n\nSyntaxError: Unexpected token ';'\n    at node:vm:1:1";
  expect(shown(log, 5)).toEqual(log.split('\n').filter((line) => line !== '' && !line.includes('node:vm')));
});
