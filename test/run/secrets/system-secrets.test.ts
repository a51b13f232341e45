// @module-tag slow

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { historyOf } from '../../../histories/builder.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { givenTexts, secretMarks, withoutSecrets } from '../../../src/core/spec/secret-parameters.ts';
import type { Happening } from '../../../src/core/world/happening.ts';
import { runsIn } from '../../../src/report/html/html.ts';
import { registry } from '../../../src/run/registry.ts';
import { performRedacted } from '../../../src/run/secrets/redacted-run.ts';
import { inShell } from '../../cli/in-shell.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { registerProject } from '../own-system/register-server.ts';

const temporary = temporaryFolder();

const BACKUP_URL = 's3://user:CANARY-url-1@backup.test/b';
const PARAMETERS = [
  'password=CANARY-pass-2',
  'settings=size=3;requirepass=CANARY-setting-3',
  'auth=scram-sha-256',
];
const SUPPLIED = {
  BACKUP_URL,
  MOMUS_SECRET_PASSWORD: 'CANARY-pass-2',
  MOMUS_SECRET_SETTINGS_REQUIREPASS: 'CANARY-setting-3',
};

function leaksIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.name === 'node_modules') return [];
    if (entry.isDirectory()) return leaksIn(path);
    const text = readFileSync(path, 'utf8');
    return [text, ...runsIn(text).map((run) => gunzipSync(run))].join('').includes('CANARY') ? [path] : [];
  });
}

test('no file has the secrets of a system, and a replay asks for them', async () => {
  const folder = registerProject('{ BACKUP_URL: process.env.BACKUP_URL }');
  const flags = [
    ...PARAMETERS.flatMap((parameter) => ['--param', parameter]),
    '--junit',
    'a.xml',
    '--sarif',
    'a.sarif',
  ];
  const tested = await inShell(
    folder,
    { BACKUP_URL },
    'test',
    './store.mjs',
    '--nemesis',
    'none',
    '--json',
    ...flags,
  );
  expect(tested).toMatchObject({
    code: 1,
    text: expect.stringContaining('cannot reach <secret:BACKUP_URL>'),
  });
  expect(tested.text).not.toContain('CANARY');
  expect(readFileSync(join(folder, '.momus/runs/store-1/logs/n1/store.log'), 'utf8')).toContain(
    '<secret:MOMUS_SECRET_PASSWORD>',
  );
  expect((await inShell(folder, SUPPLIED, 'replay', 'store-1', '--report', 'a.html')).text).toContain(
    '✓ the same run',
  );
  expect((await inShell(folder, {}, 'save', 'store-1', 'saved', '--runs', '0')).code).toBe(0);
  expect(await inShell(folder, { BACKUP_URL }, 'regress', 'saved')).toMatchObject({
    code: 64,
    text: expect.stringContaining('export MOMUS_SECRET_PASSWORD=... MOMUS_SECRET_SETTINGS_REQUIREPASS=...'),
  });
  expect(leaksIn(folder)).toEqual([]);
});

test('a campaign reduces and reports a failure with the secret that it was given', async () => {
  const folder = registerProject('{ BACKUP_URL: process.env.BACKUP_URL }');
  const file = join(folder, 'c.yaml');
  writeFileSync(
    file,
    'systems: [{ system: ./store.mjs, parameters: { password: CANARY-2 } }]\nnemeses: [none]\nseeds: 1\nrecovery: 0\n',
  );
  const { code, text } = await inShell(
    folder,
    { BACKUP_URL },
    'campaign',
    file,
    '--threads',
    '1',
    '--budget',
    '10s',
  );
  expect(code).toBe(1);
  expect(text).toContain('password=<secret:MOMUS_SECRET_PASSWORD>');
  expect(text).not.toMatch(/CANARY|needs secrets/);
  expect(leaksIn(folder)).toEqual([file]);
});

test('a secret that a program prints in pieces is redacted in the trace', async () => {
  const { spec } = resolveSpec({ system: 'raft', seed: 1 }, registry);
  const trace: Happening[] = [];
  await performRedacted(
    { ...spec, variables: { API_TOKEN: 'CANARY-4' } },
    { onHappening: (happening: Happening) => void trace.push(happening) },
    async (_, { onHappening }) => {
      for (const text of ['token CAN', 'ARY-4'])
        onHappening({ time: 1, what: 'console', node: 'n1', level: 'log', text, isWrite: true });
      return { history: historyOf([]) };
    },
  );
  expect(trace).toMatchObject([{ text: 'token <secret:API_TOKEN>' }]);
});

test('the logs of servers enter the store only after they are redacted', async () => {
  const folder = temporary('run');
  mkdirSync(folder);
  const { spec } = resolveSpec({ system: 'raft', seed: 1 }, registry);
  const run = performRedacted(
    { ...spec, variables: { API_TOKEN: 'CANARY-4' } },
    { folder },
    async (_, listeners) => {
      mkdirSync(join(listeners.folder, 'logs'));
      writeFileSync(join(listeners.folder, 'logs/n1.log'), 'token CANARY-4');
      throw new Error(`leaks: ${leaksIn(folder).length}`);
    },
  );
  await expect(run).rejects.toThrow('leaks: 0');
  expect(readFileSync(join(folder, 'logs/n1.log'), 'utf8')).toBe('token <secret:API_TOKEN>');
});

test.each([
  ['password', 'hunter', true],
  ['dbPassword', '123456', true],
  ['api-key', 'abc', true],
  ['token', 'x7Kq92mZ', true],
  ['backup', 's3://user:word@host/b', true],
  ['token', 'fencing', false],
  ['keys', 'a1+b2+c3', false],
  ['key', 'x', false],
  ['bypass', 'cache', false],
  ['password-file', '/etc/a1.txt', false],
  ['settings', 'password_encryption=scram-sha-256;use_password=on', false],
])('%s=%s is a secret: %s', (name, value, isSecret) => {
  const parameters = { [name]: value };
  for (const spec of [
    { systemParameters: parameters },
    { workloadParameters: parameters },
    { nemeses: [{ name: './mine.mjs', parameters }] },
  ])
    expect(
      JSON.stringify(withoutSecrets({ ...spec, variables: secretMarks(spec) })).includes('<secret:'),
    ).toBe(isSecret);
});

test('the built-in systems have no secrets', () => {
  for (const { parameters, variants = [] } of Object.values(registry.systems))
    for (const variant of variants)
      expect(secretMarks({ systemParameters: givenTexts(parameters, variant) })).toEqual({});
  const input = { system: 'raft', workload: 'register', workloadParameters: { keys: 3 }, seed: 1 };
  expect(resolveSpec(input, registry).spec.variables).toBeUndefined();
});

test('an ACL rule with a password is a secret', () => {
  const marksOf = (settings: string) => Object.keys(secretMarks({ systemParameters: { settings } }));
  expect([marksOf('user=app on >CANARY +@all'), marksOf('user=app on nopass')]).toEqual([
    ['MOMUS_SECRET_SETTINGS_USER'],
    [],
  ]);
});
