// Runs the general campaign, with no flag but the versions, on published bugs that need an upgrade, a replaced disk or a procedure.
//   npm run bench -- operations [SYSTEM ...] [--budget 5m] [--seed 1] [--controls 3] [--results DIR] [--versions DIR]
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { parseDocument } from 'yaml';
import type { Outcome } from '../../src/core/spec/outcome.ts';
import { parseDuration, SECOND } from '../../src/core/world/nanos.ts';
import { ROOT } from '../as-user.ts';
import { type Find, findIn, outcomeOf, unlabelledIn } from '../known-bugs/outcome.ts';
import { commandIn, replays, search } from '../known-bugs/search.ts';
import { saveUnlabelled } from '../known-bugs/unlabelled.ts';
import { install, type Version } from '../known-bugs/versions.ts';
import { BUGS, type Bug } from './bugs.ts';

const { values: flags, positionals: systems } = parseArgs({
  allowPositionals: true,
  options: {
    budget: { type: 'string', default: '5m' },
    seed: { type: 'string', default: '1' },
    controls: { type: 'string', default: '3' },
    results: { type: 'string', default: '.momus/operations' },
    versions: { type: 'string', default: '/var/tmp/versions' },
  },
});
const budget = parseDuration(flags.budget, '--budget') / SECOND;
if (!/^[1-9]\d*$/.test(flags.controls)) throw new Error('--controls: expected a positive whole number');
const known = BUGS.map(({ system }) => system);
const unknown = systems.find((system) => !known.includes(system));
if (unknown !== undefined) throw new Error(`unknown system "${unknown}"; choose from ${known.join(', ')}`);

const header = ['bug', 'version', 'result', 'CPU time', 'runs', 'anomaly', 'replay', 'control'];

console.log(`| ${header.join(' | ')} |\n|${'---|'.repeat(header.length)}`);
for (const bug of BUGS.filter(({ system }) => systems.length === 0 || systems.includes(system))) {
  const { cells, isSuccess } = await measure(bug).catch((error: Error) => ({
    cells: [`not run: ${error.message.split('\n')[0]}`],
    isSuccess: false,
  }));
  const row = [
    bug.name,
    `${bug.previous ? `${bug.previous.number} to ` : ''}${bug.affected.number}`,
    ...cells,
  ];
  console.log(`| ${row.join(' | ')} |`);

  if (!isSuccess) process.exitCode = 1;
}

async function measure({
  system,
  previous,
  affected,
  fixed,
  signature,
  documented,
}: Bug): Promise<{ cells: string[]; isSuccess: boolean }> {
  const upgrade = previous ? ['--upgrade-from', directoryOf(previous)] : [];
  const campaign = await search({
    checkout: ROOT,
    args: [system, '--param', `version=${directoryOf(affected)}`, ...upgrade, '--seed', flags.seed],
    store: resolve(flags.results, system),
    budget,
    isEnough: (partial) => findIn(partial, signature, budget) !== undefined,
  });
  for (const { run } of unlabelledIn(campaign, [signature]))
    console.error(`another failure: ${saveUnlabelled(campaign.store, run, `operations ${system}`)}`);
  const { result, find } = outcomeOf([campaign], signature, budget);
  const cells = [result, `${Math.round(campaign.seconds)} s`, String(campaign.runs)];
  if (find === undefined) return { cells, isSuccess: false };
  const isSame = replays(ROOT, find);
  const controls = controlsOf(find, fixed);
  const passed = controls.filter(({ valid }) => valid === true).length;
  const permitted = controls.filter(({ valid, verdicts }) => {
    const anomalies = verdicts.flatMap((verdict) => verdict.anomalies);
    return valid === false && anomalies.every(({ kind }) => kind === documented);
  }).length;
  return {
    cells: [
      ...cells,
      find.kind,
      isSame ? 'same' : 'differs',
      `${fixed.number}: ${passed} of ${flags.controls} valid${permitted > 0 ? `, ${permitted} with the documented anomaly ${documented}` : ''}`,
    ],
    isSuccess: isSame && passed + permitted === Number(flags.controls),
  };
}

/** Runs the failing spec on the fixed version, under its own seed and the following seeds. */
function controlsOf({ store, run }: Find, fixed: Version): Pick<Outcome, 'valid' | 'verdicts'>[] {
  const spec = parseDocument(readFileSync(join(store, 'runs', run, 'spec.yaml'), 'utf8'));
  spec.setIn(['systemParameters', 'version'], directoryOf(fixed));
  const file = join(store, 'control.yaml');
  writeFileSync(file, String(spec));
  const options = [
    '--runs',
    flags.controls,
    '--threads',
    '1',
    '--store',
    join(store, 'control'),
    '--no-report',
    '--json',
  ];
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [commandIn(ROOT), 'test', '--spec', file, ...options],
    {
      encoding: 'utf8',
      maxBuffer: 2 ** 28,
    },
  );
  if (stdout === '') throw new Error(`the control did not run: ${stderr.trim()}`);
  return stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}

function directoryOf(version: Version): string {
  return install(version, resolve(flags.versions)) || '/usr';
}
