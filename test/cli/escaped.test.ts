// @module-tag slow
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import type { Verdict } from '../../checkers/checker.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { momus } from './momus.ts';

const temporary = temporaryFolder();

/** What an attacker would put into a name: escape sequences, a line that GitHub obeys, and one that turns the text. */
const EVIL = 'x\u001b]0;P\u0007\u001b[2J\n::error file=a::pwn\n##vso[a]\u202e\u2028\u009b';
const SHOWN = 'x\\u001b]0;P\\u0007\\u001b[2J\\n::error file=a::pwn\\n';

/** Control characters but line breaks, characters that turn or break lines, and lines that CI systems take for commands. */
const OBEYED = /[^\P{Cc}\n]|[\p{Bidi_Control}\u2028\u2029]|^\s*::|##(vso)?\[/mu;

const event = (time: number, process: number, type: string, f: string, value: unknown) =>
  JSON.stringify({ time, process, type, f, value, key: EVIL, node: EVIL });

const STALE = [
  event(1, 0, 'invoke', 'write', EVIL),
  event(2, 0, 'ok', 'write', EVIL),
  event(3, 1, 'invoke', 'read', null),
  event(4, 1, 'ok', 'read', null),
].join('\n');

afterEach(() => vi.unstubAllEnvs());

/** Writes a file in a folder of this test; its name may be as bad as its content. */
function written(folder: string, name: string, text: string): string {
  mkdirSync(temporary(folder), { recursive: true });
  const file = join(temporary(folder), name);
  writeFileSync(file, text);
  return file;
}

test('momus check shows names and values escaped, and JSON loses nothing of them', async () => {
  const file = written('check', 'h.jsonl', STALE);
  const { code, out, err } = await momus('check', file);
  expect({ code, err }).toEqual({ code: 1, err: '' });
  expect(out).not.toMatch(OBEYED);
  expect(out.replaceAll(/\n */g, ' ')).toContain(SHOWN);
  const json = await momus('check', file, '--json');
  const { verdicts } = JSON.parse(json.out) as { verdicts: Pick<Verdict, 'anomalies'>[] };
  expect(verdicts.flatMap(({ anomalies }) => anomalies)[0]!.key).toBe(EVIL);
  expect(json.out).not.toMatch(OBEYED);
});

test('momus diff shows events escaped', async () => {
  const other = STALE.replace(/"read","value":null/g, '"read","value":7');
  const files = [written('diff', 'a.jsonl', STALE), written('diff', 'b.jsonl', other)] as const;
  const { code, out } = await momus('diff', ...files);
  expect(code).toBe(1);
  expect(out).not.toMatch(OBEYED);
});

test.each([
  [['check', EVIL]],
  [['test', EVIL]],
  [['test', 'abd', '--nemesis', EVIL]],
  [['test', 'abd', '--workload', `register:${EVIL}=1`]],
  [['test', `./${EVIL}.mjs`]],
  [['test', '--spec', EVIL]],
  [['replay', EVIL]],
  [['regress', EVIL]],
  [['campaign', EVIL]],
  [['explain', EVIL]],
  [['list', EVIL]],
  [[EVIL]],
  [['test', `--${EVIL}`]],
])('a mistake is told in one line, whatever was typed: %j', async (argv) => {
  const { code, out, err } = await momus(...argv);
  expect({ code, out }).toEqual({ code: 64, out: '' });
  expect(err).toMatch(/^momus: .+$/);
  expect(err).not.toMatch(OBEYED);
});

test('reports for CI systems hold no command but those that Momus gives', async () => {
  const name = 'a\n::error::pwn\u001b[2J.yaml';
  const file = written('regress', name, `${JSON.stringify(EVIL)}: 1\nsystem: abd\nseed: 1\n`);
  const [junit, summary] = [temporary('junit.xml'), temporary('summary.md')];
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  vi.stubEnv('GITHUB_STEP_SUMMARY', summary);
  const flags = ['--store', temporary('store'), '--junit', junit];
  const { code, out } = await momus('regress', temporary('regress'), ...flags);
  expect(code).toBe(64);
  const commands = out.split('\n').filter((line) => /^\s*::/.test(line));
  expect(commands).toHaveLength(1);
  expect(commands[0]).toMatch(/^::error file=.*a%0A%3A%3Aerror%3A%3Apwn\\u001b\[2J\.yaml,line=1,col=1,/);
  const rest = out.replace(commands[0]!, '');
  for (const text of [rest, readFileSync(junit, 'utf8'), readFileSync(summary, 'utf8')])
    expect(text).not.toMatch(OBEYED);
  expect(file).toContain('\n');
});
