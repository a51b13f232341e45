// @module-tag slow
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { readAnswer, readChunk } from '../../src/search/campaign/queue/messages.ts';
import { momus } from '../cli/momus.ts';
import { temporaryFolder } from '../histories/temporary.ts';

const RELEASE = fileURLToPath(new URL('stores/0.2.0/', import.meta.url));
const RUN = 'raft-stale-leader-read-3';
const TOO_NEW = 'a newer Momus wrote this, in version 2 of its format; this release reads up to version 1';

const temporary = temporaryFolder();
let made = 0;

/** A store in which a newer Momus has written one of the files, its text changed by `change`. */
function storeWith(file: string, change: (text: string) => string) {
  const store = temporary(`store-${++made}`);
  cpSync(join(RELEASE, 'store'), store, { recursive: true });
  const path = join(store, file);
  writeFileSync(path, change(readFileSync(path, 'utf8')));
  return store;
}

/** All files of a folder with their content. */
function contentOf(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();
  return Object.fromEntries(
    files.flatMap((file) =>
      statSync(join(folder, file)).isFile() ? [[file, readFileSync(join(folder, file), 'utf8')]] : [],
    ),
  );
}

const newerJson = (text: string) => JSON.stringify({ formatVersion: 2, ...JSON.parse(text) });
const newerLines = (text: string) => text.replace('{', '{"formatVersion":2,');
const newerYaml = (text: string) => `# formatVersion: 2\nsomething: new\n${text}`;

test.each([
  ['run.json', newerJson],
  ['verdict.json', newerJson],
  ['spec.yaml', newerYaml],
  ['history.jsonl', newerLines],
])(
  'a run whose %s a newer Momus wrote is refused by a line that says so, and stays as it is',
  async (file, change) => {
    const store = storeWith(`runs/${RUN}/${file}`, change);
    const before = contentOf(join(store, 'runs', RUN));
    const shown = await momus('show', RUN, '--store', store);
    expect(shown).toMatchObject({
      code: 64,
      err: expect.stringMatching(new RegExp(`${file}(:1)?: ${TOO_NEW}`)),
    });
    if (file !== 'history.jsonl')
      expect(await momus('replay', RUN, '--store', store)).toMatchObject({
        code: 64,
        err: expect.stringContaining(TOO_NEW),
      });
    // The same run once more, as `--runs` and campaigns keep it.
    const spec = join(RELEASE, 'store/runs', RUN, 'spec.yaml');
    await momus('test', '--spec', spec, '--runs', '2', '--store', store);
    expect(contentOf(join(store, 'runs', RUN))).toEqual(before);
  },
);

test('the other runs are listed beside one that a newer Momus wrote', async () => {
  const store = storeWith(`runs/${RUN}/verdict.json`, newerJson);
  const { code, out } = await momus('list', 'runs', '--store', store);
  expect(code).toBe(0);
  expect(out).toMatch(/abd-1 +valid/);
  expect(out).toMatch(new RegExp(`${RUN} +.*${TOO_NEW}`));
});

test.each([
  ['campaign.json', newerJson],
  ['runs.jsonl', newerLines],
])('a campaign whose %s a newer Momus wrote is neither continued nor begun anew', async (file, change) => {
  const store = storeWith(`campaigns/small.campaign/${file}`, change);
  const folder = join(store, 'campaigns/small.campaign');
  const before = contentOf(folder);
  for (const flags of [[], ['--fresh']]) {
    const campaign = join(RELEASE, 'small.campaign.yaml');
    const { code, err } = await momus('campaign', campaign, '--store', store, ...flags);
    expect({ code, err }).toEqual({ code: 64, err: expect.stringContaining(`${file}: ${TOO_NEW}`) });
    expect(contentOf(folder)).toMatchObject(before);
  }
});

test('a saved regression of a newer Momus is refused, and saved ones are recognized without a version', async () => {
  const dir = temporary('saved');
  mkdirSync(dir);
  const name = 'raft-stale-leader-read-3';
  writeFileSync(join(dir, 'newer.yaml'), newerYaml(''));
  cpSync(join(RELEASE, 'saved', `${name}.yaml`), join(dir, `${name}.yaml`));
  const again = await momus('save', name, dir, '--runs', '0', '--store', join(RELEASE, 'store'));
  expect(again.out).toContain('already saved');
  const { code, out } = await momus('regress', dir, '--known', '--store', temporary('regress'));
  expect(code).toBe(64);
  expect(out.replace(/\s+/g, ' ')).toContain(TOO_NEW);
});

test('exported histories of a newer Momus are refused in each format', async () => {
  for (const [name, field] of [
    ['h.jsonl', '{"formatVersion":2,"process":0,"what":"is new"}'],
    ['h.edn', '{:formatVersion 2, :process 0, :type :invoke, :f :read, :value nil}'],
  ] as const) {
    const file = temporary(name);
    writeFileSync(file, `${field}\n`);
    const { code, err } = await momus('check', file);
    expect({ code, err }).toEqual({ code: 64, err: expect.stringContaining(`${name}:1: ${TOO_NEW}`) });
    expect(await momus('convert', file, temporary('out.jsonl'))).toMatchObject({ code: 64 });
    expect(existsSync(temporary('out.jsonl'))).toBe(false);
  }
});

test('messages of newer campaigns and workers are refused', () => {
  expect(() => readChunk({ formatVersion: 2 })).toThrow(TOO_NEW);
  expect(() => readAnswer({ formatVersion: 2, reports: [] }, {} as never)).toThrow(TOO_NEW);
});
