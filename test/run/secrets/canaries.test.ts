// @module-tag slow

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { runsIn } from '../../../src/report/html/html.ts';
import { storedRun } from '../../cli/in-shell.ts';
import { ROOT } from '../../source-files.ts';
import { GCC, TRACING } from '../../suite/requirements.ts';
import { boxArchive } from '../../worlds/compose/box.ts';
import { projectWith } from '../../worlds/hosts/project-with.ts';

const SECRETS = { API_TOKEN: 'CANARY-token-1', USER_PASSWORD: 'CANARY "p&ss/2', LATE_KEY: 'CANARY-late-3' };

const ENV_FILES = {
  '.env': 'MAIL_KEY=CANARY-mail-1\nAPI_TOKEN=CANARY-another-token',
  'config/local': '# No usual name.\nexport MAIL_KEY="CANARY-other-2"',
};

/** The canary as text, in hexadecimal, and in base64 at each alignment. */
const CANARY = /.{0,40}(CANARY|43414e415259|Q0FOQVJZ|NBTkFSW|DQU5BUl).{0,20}/;

const SERVICE = `
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
createServer(async (request, response) => {
  console.log(request.url, request.headers);
  const count = await readFile('count', 'utf8').then(Number, () => 0);
  if (request.method === 'POST') await writeFile('count', String(count + 1));
  response.setHeader('set-cookie', ['a=CANARY-cookie-1a2b3c4d5e', 'b=CANARY-cookie-9f8e7d6c5b']);
  response.end(JSON.stringify({ count, url: request.url }));
}).listen(3000);`;

/** Creates a project whose test has this body. `leaks` lists the canaries in its files and in the output of all commands so far. */
function projectOf(options: string, body: string, files: Readonly<Record<string, string>> = {}) {
  const folder = projectWith([], {
    'service.mjs': SERVICE,
    ...files,
    'campaign.yaml': 'systems: [./it.test.mjs]\nseeds: 1\n',
    'it.test.mjs': `
import assert from 'node:assert/strict';
import { test } from 'momus/test';
const { API_TOKEN, USER_PASSWORD } = process.env;
test('it', ${options}, async ({ compose, host, record }) => {${body}});`,
  });
  const outputs: (readonly [name: string, text: string])[] = [];
  const node = async (...args: string[]) => {
    const env = {
      ...SECRETS,
      PATH: process.env.PATH!,
      NO_COLOR: '1',
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      GITHUB_STEP_SUMMARY: join(folder, 'summary.md'),
    };
    const { exitCode, all } = await execa(process.execPath, args, {
      cwd: folder,
      env,
      extendEnv: false,
      reject: false,
      all: true,
    });
    outputs.push([args.join(' '), all]);
    return `${all}\nexit ${exitCode}`;
  };
  const filesIn = (path: string): typeof outputs => {
    if (/(node_modules|\.mjs)$/.test(path) || relative(folder, path) in files) return [];
    if (statSync(path).isDirectory()) return readdirSync(path).flatMap((name) => filesIn(join(path, name)));
    const text = readFileSync(path, 'utf8');
    return [[path, [text, ...runsIn(text).map((run) => gunzipSync(run))].join('\n')]];
  };
  return {
    folder,
    node,
    momus: (command: string) => node(join(ROOT, 'bin/momus.mjs'), ...command.split(' ')),
    textOf: (file: string) => filesIn(join(folder, file))[0]![1],
    leaks: () =>
      [...outputs, ...filesIn(folder)]
        .filter(([, text]) => CANARY.test(text))
        .map(([name, text]) => `${name}: ${CANARY.exec(text)![0]}`),
  };
}

test('a race is reported, replayed and saved without the secrets of the shell and of environment files', async () => {
  const { folder, momus, textOf, leaks } = projectOf(
    `{ interleave: 1, recoveryTime: '2 s' }`,
    `process.loadEnvFile('config/local');
await host('api').start('main.mjs');
const headers = { authorization: 'Basic ' + btoa('ann:' + USER_PASSWORD), cookie: 'sid=CANARY-cookie' };
const body = JSON.stringify({ password: USER_PASSWORD });
await (await fetch('http://api:3000/add?key=' + API_TOKEN + '&mail=' + process.env.MAIL_KEY, { method: 'POST', headers, body })).text();
await (await fetch('http://api:3000/count?key=' + process.env.LATE_KEY)).text();`,
    { ...ENV_FILES, 'main.mjs': `import './service.mjs'; process.loadEnvFile(); console.log(process.env);` },
  );
  expect(await momus('test it.test.mjs --seed 1 --junit test.xml --sarif test.sarif')).toMatch(
    /✗ race.*exit 1$/s,
  );
  const { id, manifest } = storedRun(folder);
  expect(await momus(`replay ${id} --log --diagram run.svg`)).toContain(
    `fingerprint ${manifest.fingerprint}`,
  );
  const checked = await momus(`check .momus/runs/${id}/history.jsonl`);
  expect(checked).toMatch(/race.*exit 1$/s);
  expect(checked).not.toContain('has changed');
  await momus(`save ${id} regressions --runs 0`);
  expect(await momus('regress regressions --runs 0 --junit junit.xml --sarif out.sarif')).toMatch(
    /race.*exit 1$/s,
  );
  for (const file of [
    'junit.xml',
    'out.sarif',
    `.momus/runs/${id}/report.html`,
    `.momus/runs/${id}/logs/api/output.log`,
  ])
    expect(textOf(file)).toContain('secret:API_TOKEN');
  expect(textOf('test.xml')).toContain('secret:MAIL_KEY.2');
  expect(leaks()).toEqual([]);
}, 300_000);

test('output and failed assertions are redacted in campaigns, test runners and real time', async () => {
  const { momus, node, leaks } = projectOf(
    '{}',
    `process.loadEnvFile('config/local');
console.log('token', API_TOKEN);
await record('login', USER_PASSWORD, () => Buffer.from(API_TOKEN).toString('base64'), { key: API_TOKEN });
assert.deepEqual({ API_TOKEN, mail: process.env.MAIL_KEY }, { API_TOKEN: new URLSearchParams({ USER_PASSWORD }).toString() });`,
    ENV_FILES,
  );
  const failure = /secret:API_TOKEN.*exit 1$/s;
  expect(await node('--test', 'it.test.mjs')).toMatch(failure);
  const real = await momus('test it.test.mjs --world running --json');
  expect(real).toMatch(failure);
  expect(real).toContain('<secret:MAIL_KEY');
  expect(
    await momus('campaign campaign.yaml --junit junit.xml --sarif out.sarif --update-known known.yaml'),
  ).toContain('1 new finding');
  expect(leaks()).toEqual([]);
}, 300_000);

test('the secrets of environment files are redacted from the error of a file that fails to load', async () => {
  const { momus, leaks } = projectOf('{}', '', {
    ...ENV_FILES,
    'broken.mjs': `import 'momus/test'; process.loadEnvFile('config/local'); throw new Error('rejected ' + process.env.MAIL_KEY);`,
  });
  expect(await momus('test broken.mjs')).toContain('rejected <secret:MAIL_KEY');
  expect(leaks()).toEqual([]);
}, 300_000);

test.runIf(TRACING.isMet())(
  'the secrets of an environment file that a traced program reads are redacted',
  async () => {
    const body = `await host('a').run('sh', '-c', '. config/local; echo rejected $MAIL_KEY >&2; false');`;
    const { momus, leaks } = projectOf('{}', body, ENV_FILES);
    expect(await momus('test it.test.mjs')).toContain('rejected <secret:MAIL_KEY>');
    expect(leaks()).toEqual([]);
  },
  300_000,
);

test.runIf(TRACING.isMet() && GCC.isMet())(
  "the secrets of Compose's environment files are redacted",
  async () => {
    const { momus, leaks } = projectOf('{}', `await compose('compose.yaml');`, {
      ...ENV_FILES,
      'compose.yaml': `services:
  api:
    image: momus-test-secrets:1
    env_file: config/local
    command: [bash, -c, 'echo rejected $MAIL_KEY $$MAIL_KEY >&2; exit 1']`,
    });
    await momus(`images load ${boxArchive({})} --name momus-test-secrets:1`);
    expect(await momus('test it.test.mjs')).toContain('rejected <secret:MAIL_KEY> <secret:MAIL_KEY.2>');
    expect(leaks()).toEqual([]);
  },
  300_000,
);
