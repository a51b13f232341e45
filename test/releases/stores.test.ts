// @module-tag slow
// @module-tag gate

import { createHash } from 'node:crypto';
import { cpSync, existsSync, globSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { encodeEvent } from '../../histories/encode.ts';
import { comparableEvent, fingerprint } from '../../histories/fingerprint.ts';
import type { History } from '../../histories/history.ts';
import { readHistory } from '../../histories/read.ts';
import { readSpecFile } from '../../src/core/spec/file/read-spec.ts';
import { specSchema } from '../../src/core/spec/schema.ts';
import { read } from '../../src/report/browser/run/unpack.ts';
import { runsIn } from '../../src/report/html/html.ts';
import { storedRun } from '../../src/run/page/stored-run.ts';
import { WatchedCampaign } from '../../src/search/campaign/watched-campaign.ts';
import { openRun } from '../../src/store/recorded-run.ts';
import { Store } from '../../src/store/store.ts';
import { keepThreads } from '../cli/keep-threads.ts';
import { momus, momusWithPages } from '../cli/momus.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { IS_GATE, nightlyUnless } from '../suite/tags.ts';
import { keepWarm, momusAt } from '../suite/warm-commands.ts';
import { copyOf, RELEASES, STORES } from './copy-of.ts';
import { shapeOf } from './shape-of.ts';

keepThreads();

const FAILED = 'raft-stale-leader-read-3';

keepWarm();
const temporary = temporaryFolder();

/** The lines of a file, parsed. */
const linesOf = (file: string) =>
  readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

/** The fingerprint as releases up to 0.2.0 computed it: over all that events say, but for the places of crashes. */
function firstFingerprint(history: History): string {
  const lines = Array.from({ length: history.length }, (_, i) =>
    history.fName(i).endsWith('/crash') ? comparableEvent(history, i) : encodeEvent(history, i),
  );
  return createHash('sha256')
    .update(lines.map((line) => `${line}\n`).join(''))
    .digest('hex')
    .slice(0, 16);
}

/** The shape of a campaign's JSON output, by the text of the campaign file. Releases with the same file share one campaign. */
const campaignShapes = new Map<string, Set<string>>();

describe.each(RELEASES)('what %s has stored', (release) => {
  // CI compares the JSON output with the first and the last release. The gate and the nightly tier compare it with all.
  const sampled = nightlyUnless(IS_GATE || release === RELEASES[0] || release === RELEASES.at(-1));
  const from = join(STORES, release);
  /** A new copy of the release's files. Commands add runs to its store. */
  const folder = () => {
    const copy = mkdtempSync(temporary(release));
    cpSync(from, copy, { recursive: true });
    return copy;
  };
  const inStore = () => ['--store', join(folder(), 'store')] as const;

  test('has all its runs, with specs, histories and verdicts', async () => {
    const store = new Store(join(from, 'store'));
    expect([...store.ids()].sort()).toEqual(readdirSync(join(from, 'store/runs')).sort());
    for (const id of store.ids()) {
      const run = openRun(store.folderOf(id));
      const history = await run.history();
      expect(run.spec()).toMatchObject({ workload: expect.any(String), seed: expect.anything() });
      expect(history.length).toBeGreaterThan(5);
      if (id === 'cut-short') expect(run).toMatchObject({ record: undefined, valid: undefined });
      else expect([fingerprint(history), firstFingerprint(history)]).toContain(run.record!.fingerprint);
    }
    const { anomalies, valid } = openRun(store.folderOf(FAILED));
    expect({ anomalies, valid }).toEqual({ anomalies: ['stale-read'], valid: false });
  });

  test('is shown, listed and run again with the same history', async () => {
    const shown = await momus('show', FAILED, ...inStore());
    expect(shown).toMatchObject({ code: 1, out: expect.stringContaining('stale-read') });
    const listed = await momus('list', 'runs', ...inStore());
    expect(listed.out.split('\n')).toHaveLength(readdirSync(join(from, 'store/runs')).length);
    const replayed = await momus('replay', FAILED, '--json', ...inStore());
    expect(JSON.parse(replayed.out)).toMatchObject({ same: true, valid: false });
  });

  test('has its campaign and its index', () => {
    const { record, tally } = new WatchedCampaign(join(from, 'store'), 'small.campaign').poll();
    expect(record.ended).toBe(true);
    expect(tally.total.runs).toBe(8);
    expect(tally.findings.all).toHaveLength(1);
    const index = linesOf(join(from, 'store/index.jsonl'));
    expect(index.map(({ spec }) => specSchema.safeParse(spec).success)).toEqual(index.map(() => true));
  });

  test('has its saved regressions, and all still fail', async () => {
    const regress = ['regress', 'saved', '--known', '--json', '--store', 'store'];
    const { stdout, exitCode } = await momusAt(copyOf(release), ...regress);
    const states = stdout.split('\n').map((line) => JSON.parse(line).state);
    expect(states).toEqual(readdirSync(join(from, 'saved')).map(() => 'passed'));
    expect(exitCode).toBe(0);
  });

  test('has regression files that all open', () => {
    const files = globSync('{saved,clusters,primary,operations,measured,trials}/**/*.yaml', { cwd: from });
    expect(files).not.toEqual([]);
    for (const file of files) expect(readSpecFile(join(from, file)).data).toHaveProperty('system');
  });

  test('has its exported histories, which are that of the run', async () => {
    const { record } = openRun(join(from, 'store/runs', FAILED));
    for (const name of ['exported.jsonl.gz', 'exported.edn'])
      expect(fingerprint((await readHistory(join(from, name))).history)).toBe(record!.fingerprint);
  });

  test("has pages whose runs today's page shows", () => {
    const runs = join(from, 'store/runs');
    const pages = readdirSync(runs).filter((id) => existsSync(join(runs, id, 'report.html')));
    // Release 0.1.0 had no pages.
    expect(pages.includes(FAILED)).toBe(release !== '0.1.0');
    for (const id of pages) {
      const [packed] = runsIn(readFileSync(join(runs, id, 'report.html'), 'utf8'));
      const { header, tables } = read(new Uint8Array(gunzipSync(packed!)));
      expect(header.findings).not.toEqual([]);
      expect(tables).toBeDefined();
    }
  });

  test('comes to a new page with its operations as links', async () => {
    const { packed } = await storedRun(join(from, 'store/runs', FAILED), 'momus', true);
    const [finding] = read(new Uint8Array(gunzipSync(packed))).header.findings;
    const links = finding!.told.filter((part) => typeof part !== 'string');
    expect(links.map(({ text }) => text)).toEqual(['cas("x0", [6,8])', 'read("x0") = 6']);
  });

  test('is found by programs at the same places in JSON', sampled, async () => {
    const told = (name: string) => linesOf(join(from, 'json', `${name}.json`)).flatMap((one) => shapeOf(one));
    const now = async (...argv: string[]) => {
      const { out } = await momusWithPages(...argv);
      return new Set(out.split('\n').flatMap((line) => shapeOf(JSON.parse(line))));
    };
    const spec = join(from, 'store/runs', FAILED, 'spec.yaml');
    const fresh = ['--store', temporary('fresh')];
    const file = join(from, 'small.campaign.yaml');
    const text = readFileSync(file, 'utf8');
    const campaign =
      campaignShapes.get(text) ?? (await now('campaign', file, '--no-report', '--json', ...fresh));
    campaignShapes.set(text, campaign);
    expect(told('campaign').filter((place) => !campaign.has(place))).toEqual([]);
    const tested = await now('test', '--spec', spec, '--json', ...fresh);
    expect(told('test').filter((place) => !tested.has(place))).toEqual([]);
    const replayed = await now('replay', FAILED, '--json', ...inStore());
    expect(told('replay').filter((place) => !replayed.has(place))).toEqual([]);
    const checked = await now('check', join(from, 'exported.edn'), '--json');
    expect(told('check').filter((place) => !checked.has(place))).toEqual([]);
  });
});
