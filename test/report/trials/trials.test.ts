// Whole reports of recorded trials. `record.mjs` adds a trial, and `vitest -u` rewrites the files in `expected`.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { mainLineOf } from '../../../checkers/serial/report/trial-report.ts';
import { serialVerdict } from '../../../checkers/serial/serial.ts';
import { historyOf } from '../../../histories/builder.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import { findingsContent, trialPage } from '../../../src/report/html/trial/trial-page.ts';
import { formatJudgement } from '../../../src/report/judgement.ts';
import { summarizeVerdicts } from '../../../src/report/record/judged.ts';
import { shownTrial } from '../../../src/run/page/shown-trial.ts';

const RECORDED = join(import.meta.dirname, 'recorded');
const PLAIN = { paint: new Chalk({ level: 0 }), width: 100 };

/** `edit` changes the recording's JSON. */
function judged(name: string, edit = (text: string) => text) {
  const parts = edit(readFileSync(join(RECORDED, `${name}.jsonl`), 'utf8'))
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const details = parts.pop();
  const history = historyOf(
    parts.map((event, index) => ({ index, time: 0, process: 'nemesis', type: 'info', ...event })),
  );
  const verdicts = [serialVerdict(history, [], details)];
  const spec = {
    system: 'api.test.mjs',
    workload: name,
    seed: 1,
    world: 'sim',
    trial: parts[0].value,
  } as TestSpec;
  return {
    text: `${formatJudgement(summarizeVerdicts(verdicts, history), PLAIN)}\n`,
    shown: shownTrial(
      { spec, verdicts, fingerprint: '0123456789abcdef' },
      history,
      'npx momus',
      `.momus/runs/${name}`,
    )!,
  };
}

test.each(readdirSync(RECORDED).map((file) => file.replace('.jsonl', '')))(
  'the report of %s',
  async (name) => {
    await expect(judged(name).text).toMatchFileSnapshot(`expected/${name}.txt`);
  },
);

test('a finding is located at the write that bypasses its transaction', () => {
  expect(mainLineOf(judged('repeated-job').shown.report!)).toMatchObject({ file: 'service.mjs', line: 31 });
});

test('the page of all findings', async () => {
  const trials = ['deadlock', 'dual-write'].map((name) => judged(name).shown);
  await expect(findingsContent(trials, ['completed the plan']).text).toMatchFileSnapshot(
    'expected/findings.html.txt',
  );
});

test('the page of a finding links back only if it is served', () => {
  const { shown } = judged('deadlock');
  expect(trialPage(shown, '../x').match(/<a class="[\w-]+" href="\.\.\/x">/g)).toHaveLength(2);
  expect(trialPage(shown).includes('<b class="brand">')).toBe(true);
});

test("the system's text stays text in a page and in the terminal", () => {
  const hostile = '<img src=x onerror=alert(1)>\\u001b[2J';
  const { text, shown } = judged('lost-update', (json) =>
    json.replaceAll('balance', hostile).replaceAll('service.mjs', `\\"${hostile}`),
  );
  const page = findingsContent([shown], []).text;
  expect(page).toContain('&lt;img src=x');
  expect(page).not.toContain('<img');
  expect(page + text).not.toContain('\x1b');
});
