// @module-tag slow
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { quoted } from '../../../src/core/spec/quoted.ts';

test('an argument that was quoted reaches a program as it was, whatever stands in it', () => {
  const all = [
    'raft-7',
    '',
    'it\'s $HOME `id` $(id) !! \\ "x" * ?',
    'a\nb\t\u001b[31mred\u001b3',
    '~',
    '=ls',
    '#x',
    '{a,b}',
    '日本 e\u0301 \u202e',
    ...['&', '|', ';', '<', '>', '(', ')', '[a]', '\\'],
  ];
  const printed = execFileSync('bash', ['-c', `printf '%s\\0' ${all.map(quoted).join(' ')}`], {
    encoding: 'utf8',
    env: { LC_ALL: 'C.UTF-8' },
  });
  expect(printed.split('\0').slice(0, -1)).toEqual(all);
});
