// npm run found [-- NAME ...] [--runs 50] [--controls 50] [--threads N] [--log FILE] [--page]:
// reproduces each case's recorded anomaly, replays its shrunk spec if it has one, and checks that its control passes.
// For each bug of an application, it replays the trial and its control.
// The NAMEs `servers` and `applications` select all cases in those directories.
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, unlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { parse, stringify } from 'yaml';
import { checkAnomaly, describeAnomaly, describeRun, showsAnomaly } from './anomaly.mjs';
import { applicationNames, bugsOf, controlOf, findingsIn } from './applications.mjs';
import { caseNames, environmentOf, installPackages, manifestOf, versionOf } from './environment.mjs';
import { writeIndex } from './index-page.mjs';
import { linkMomus } from './link.mjs';
import { findBug, findControlFailure } from './search.mjs';

const HERE = fileURLToPath(new URL('.', import.meta.url));
const MOMUS = join(HERE, '../dist/src/cli/main.js');
const SHRUNK = ['shrunk.yaml', 'smallest.yaml'];
/** Without these flags, a replay that passes goes on to search nearby runs. */
const ONLY_THIS_RUN = ['--runs', '0'];
const OTHER_FAILURES_SHOWN = 3;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    // The number of seeds to search for the bug, and the number of seeds that the control must pass.
    runs: { type: 'string', default: '50' },
    controls: { type: 'string', default: '50' },
    threads: { type: 'string' },
    log: { type: 'string' },
    page: { type: 'boolean', default: false },
  },
});
const runs = seedCount('runs');
const controls = seedCount('controls');
const log = values.log && resolve(process.env.INIT_CWD ?? '.', values.log);
const names = selectCases(positionals);

if (names.some((name) => !isApplication(name))) installPackages('.');
linkMomus();
const failed = [];
for (const name of names) {
  try {
    if (!(await (isApplication(name) ? runApplication(name) : runCase(name)))) failed.push(name);
  } catch (error) {
    failed.push(name);
    console.log(`✗ ${name}: ${error.message}`);
  }
}
if (failed.length > 0) console.log(`\nfailed: ${failed.join(', ')}`);
console.log(`${names.length - failed.length} reproduced, ${failed.length} failed`);
process.exitCode = failed.length === 0 ? 0 : 1;

function seedCount(flag) {
  if (!/^[1-9]\d*$/.test(values[flag])) exitWithUsage(`--${flag} must be a positive integer`);
  return Number(values[flag]);
}

function selectCases(words) {
  const all = [...caseNames(), ...applicationNames().filter((name) => bugsOf(name).length > 0)];
  const selectedBy = (word) => all.filter((name) => name === word || name.split('/').includes(word));
  const unknown = words.filter((word) => selectedBy(word).length === 0);
  if (unknown.length > 0) exitWithUsage(`unknown case ${unknown.join(', ')}; found/ has ${all.join(', ')}`);
  return words.length > 0 ? [...new Set(words.flatMap(selectedBy))] : all;
}

function exitWithUsage(message) {
  console.error(message);
  process.exit(64);
}

/** Runs one case and prints its result. Returns whether the bug reproduced and the control passed. */
async function runCase(name) {
  const manifest = manifestOf(name);
  const { anomaly } = manifest;
  checkAnomaly(anomaly);
  const showsBug = (run) => showsAnomaly(run, anomaly, join(HERE, name));
  const place = { name, env: { ...process.env, ...(await environmentOf(name)) } };
  // --page records the first failing seed, so it must search from seed 1.
  const likelySeed = values.page ? undefined : manifest.recorded?.firstSeed;
  const upTo = Math.max(runs, manifest.recorded?.firstSeed ?? 0);
  const [{ seed, others }, bugSeconds] = timed(() =>
    findBug(seedRunner(place, `${basename(name)}.test.mjs`), { showsBug, upTo, likelySeed }),
  );
  const [controlFailure, controlSeconds] = timed(() =>
    findControlFailure(seedRunner(place, 'control.test.mjs'), controls),
  );
  const wrongReplays = replayShrunk(place).filter(({ run }) => !showsBug(run));
  const isReproduced = seed !== undefined && controlFailure === undefined && wrongReplays.length === 0;

  const bug = seed === undefined ? `NOT FOUND in ${upTo} seeds` : `seed ${seed}`;
  const control = controlFailure === undefined ? `${controls} passed` : 'FAILED';
  const details = [
    `anomaly: ${describeAnomaly(anomaly)}`,
    `bug: ${bug} (${bugSeconds} s) · control: ${control} (${controlSeconds} s)`,
    ...describeOthers(others),
  ];
  if (controlFailure) details.push(`control, seed ${controlFailure.seed}: ${describeRun(controlFailure)}`);
  for (const { file, run } of wrongReplays)
    details.push(`${file} does not show the anomaly: ${describeRun(run)}`);
  console.log(`${isReproduced ? '✓' : '✗'} ${versionOf(manifest)}: ${manifest.description}`);
  for (const line of details) console.log(`    ${line}`);
  if (values.page && isReproduced) record(name, { firstSeed: seed, control });
  return isReproduced;
}

function isApplication(name) {
  return name.startsWith('applications/');
}

/** Replays the trial of each bug of an application, and prints the results. Returns whether all reproduced and their controls passed. */
async function runApplication(name) {
  const place = { name, env: { ...process.env, ...(await environmentOf(name)) } };
  const results = bugsOf(name).map(({ id, description, findings }) => {
    const [[run], bugSeconds] = timed(() => momus(place, 'replay', `${id}.yaml`, ONLY_THIS_RUN));
    const [control, controlSeconds] = timed(() => replayControl(place, id));
    const finding = findingsIn(run).find((one) => findings.includes(one));
    const isReproduced = finding !== undefined && control.valid === true;
    console.log(`${isReproduced ? '✓' : '✗'} ${versionOf(manifestOf(name))}: ${description}`);
    console.log(`    bug: ${finding ?? `NOT FOUND, ${describeRun(run)}`} (${bugSeconds} s)`);
    console.log(`    control: ${describeRun(control)} (${controlSeconds} s)`);
    return isReproduced;
  });
  return results.every(Boolean);
}

function replayControl(place, id) {
  const pathOf = (file) => join(HERE, place.name, file);
  const file = `${id}.control.yaml`;
  writeFileSync(pathOf(file), stringify(controlOf(parse(readFileSync(pathOf(`${id}.yaml`), 'utf8')))));
  try {
    return momus(place, 'replay', file, ONLY_THIS_RUN)[0];
  } finally {
    unlinkSync(pathOf(file));
  }
}

function describeOthers(others) {
  const shown = others.slice(0, OTHER_FAILURES_SHOWN);
  const lines = shown.map((run) => `other failure, seed ${run.seed}: ${describeRun(run)}`);
  if (others.length > shown.length) lines.push(`other failures not shown: ${others.length - shown.length}`);
  return lines;
}

function timed(action) {
  const begun = performance.now();
  return [action(), Math.round((performance.now() - begun) / 1000)];
}

/** Returns a function that runs a test file with `count` seeds, beginning at `first`. */
function seedRunner(place, file) {
  const threads = values.threads === undefined ? [] : ['--threads', values.threads];
  const { flags = [] } = manifestOf(place.name);
  return (first, count) =>
    momus(place, 'test', file, ['--seed', String(first), '--runs', String(count), ...threads, ...flags]);
}

/** Replays the shrunk specs of a case. */
function replayShrunk(place) {
  const files = SHRUNK.filter((file) => existsSync(join(HERE, place.name, file)));
  return files.map((file) => ({ file, run: momus(place, 'replay', file, [])[0] }));
}

/** Runs a command in the directory of a case, and returns its records. Throws if nothing ran. */
function momus({ name, env }, command, file, options) {
  const args = [MOMUS, command, `./${file}`, ...options, '--json'];
  const { stdout, stderr, error, signal } = spawnSync(process.execPath, args, {
    cwd: join(HERE, name),
    env,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (error) throw error;
  if (signal) throw new Error(`${file} was killed by ${signal}`);
  const records = stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));
  if (records.length === 0) throw new Error(`${file} did not run: ${stderr.trim()}`);
  if (log) for (const run of records) appendFileSync(log, `${JSON.stringify({ case: name, file, run })}\n`);
  return records;
}

/** Stores the figures of a run in the case's manifest, and regenerates the index. */
function record(name, recorded) {
  const manifest = JSON.stringify({ ...manifestOf(name), recorded }, null, 2);
  writeFileSync(join(HERE, name, 'package.json'), `${manifest}\n`);
  writeIndex();
}
