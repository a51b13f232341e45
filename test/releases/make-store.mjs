// Makes the store of a release for `stores.test.ts`, by running that release, built in RELEASE:
//
//     node test/releases/make-store.mjs RELEASE/dist/src/cli/main.js FOLDER
//
// FOLDER is outside of this repository, with RELEASE as `momus` in its node_modules, and holds the `written.test.mjs` of the release.
// For traced runs it also holds `traced.test.mjs` and `append.c`; these need gcc and etcd. For trials and the workload `compare` it holds
// `wallet*.mjs` and `counters*.mjs`; these need PostgreSQL, Redis, and the packages pg and ioredis. For the runs of clusters it holds
// `gossip*.mjs`, `primary*.mjs`, `shards*.mjs` and the directory `previous`.
import { execFileSync, spawnSync } from 'node:child_process';
import {
  copyFileSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';

const [momus, folder] = process.argv.slice(2).map((path) => resolve(path));
const SMALL = [
  ...['--nodes', '3', '--concurrency', '4', '--rate', '60', '--time-limit', '2s', '--recovery', '0'],
  ...['--settle', '200ms'],
];
const STORE = ['--store', 'store'];

mkdirSync(folder, { recursive: true });

/** Runs the release there; what it prints as JSON is kept as well. */
function run(name, ...args) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [momus, ...args], {
    cwd: folder,
    encoding: 'utf8',
  });
  if (![0, 1, 2].includes(status)) throw new Error(`momus ${args.join(' ')}: exit code ${status}\n${stderr}`);
  if (name === undefined) return;
  mkdirSync(join(folder, 'json'), { recursive: true });
  writeFileSync(join(folder, 'json', `${name}.json`), stdout.replace(/node \S*main\.js/g, 'npx momus'));
}

const BUG = ['raft', '--bug', 'stale-leader-read', '--nemesis', 'partition:interval=300ms,duration=1s'];
run('test', 'test', ...BUG, ...SMALL, '--seed', '3', ...STORE, '--json');
run(undefined, 'test', 'abd', ...SMALL, '--rate', '20', '--seed', '1', ...STORE);
run(undefined, 'test', ...BUG, ...SMALL, '--seed', '1', '--runs', '4', ...STORE);
writeFileSync(
  join(folder, 'small.campaign.yaml'),
  `systems: [{ system: raft, bugs: [stale-leader-read] }, abd]
nemeses: ["partition:interval=300ms,duration=1s"]
nodes: 3
concurrency: 4
rate: 60
timeLimit: 2s
recovery: 0
settle: 200ms
seeds: 1..4
`,
);
run('campaign', 'campaign', 'small.campaign.yaml', ...STORE, '--json');

const failed = 'raft-stale-leader-read-3';
run('replay', 'replay', failed, ...STORE, '--json');
// Without `--runs`, `save` searches for a recipe for up to five minutes.
run(undefined, 'save', failed, 'saved', '--runs', '10', ...STORE);
run(undefined, 'shrink', failed, '--to', 'saved/shrunk.yaml', ...STORE);
for (const name of ['exported.jsonl.gz', 'exported.edn'])
  run(undefined, 'convert', `store/runs/${failed}/history.jsonl`, name);
run('check', 'check', 'exported.edn', '--json');

// Written tests came with 0.2.0.
if (existsSync(join(folder, 'written.test.mjs'))) {
  run(undefined, 'test', './written.test.mjs', '--param', 'lines=3', '--seed', '1', ...STORE);
  const written = 'written.test-no_line_is_lost_with_the_power-1';
  run(undefined, 'save', written, 'saved', '--runs', '10', ...STORE);
  run(undefined, 'shrink', written, '--to', 'saved/written-shrunk.yaml', ...STORE);
}

if (existsSync(join(folder, 'traced.test.mjs'))) {
  execFileSync('gcc', ['-static', '-nostdlib', '-fno-stack-protector', '-o', 'append', 'append.c'], {
    cwd: folder,
  });
  const traced = ['test', './traced.test.mjs', ...STORE];
  run(undefined, ...traced, '--test', 'lines', '--seed', '1');
  run(undefined, ...traced, '--test', 'lines', '--seed', '2', '--world', 'virtual');
  run(undefined, ...traced, '--test', 'cluster', '--seed', '1');
  rmSync(join(folder, 'append'));
  const etcd = ['etcd', '--world', 'virtual', '--nemesis', 'none', ...SMALL, '--rate', '10'];
  run(undefined, 'test', ...etcd, '--seed', '1', ...STORE);
}

// Known findings and tables of sites came with 0.4.0. These campaigns use a store of their own, of which only the table is kept.
if (execFileSync(process.execPath, [momus, 'campaign', '--help'], { encoding: 'utf8' }).includes('--known')) {
  const scratch = ['--store', 'scratch', '--no-report'];
  writeFileSync(join(folder, 'written.campaign.yaml'), 'systems: [./written.test.mjs]\nseeds: 1..3\n');
  for (const name of ['small', 'written'])
    run(undefined, 'campaign', `${name}.campaign.yaml`, '--update-known', 'known.yaml', ...scratch);
  run(undefined, 'campaign', 'etcd', '--workload', 'register', '--seeds', '4', '--budget', '10m', ...scratch);
  // Since 0.10.0, the tables are part of `learned`.
  const kept = existsSync(join(folder, 'scratch/learned')) ? 'learned' : 'sites';
  cpSync(join(folder, 'scratch', kept), join(folder, 'store', kept), { recursive: true });
  rmSync(join(folder, 'scratch'), { recursive: true });
}

// Trials and the workload `compare` came with 0.5.0.
if (existsSync(join(folder, 'wallet.test.mjs'))) {
  for (const name of ['files', 'postgres', 'redis']) {
    run(undefined, 'test', './wallet.test.mjs', '--test', name, '--seed', '1', ...STORE);
    for (const id of readdirSync(join(folder, 'store/runs')))
      if (id.startsWith(`wallet.test-${name}-`)) run(undefined, 'save', id, `trials/${name}`, ...STORE);
    const campaign = `${name}.campaign.yaml`;
    writeFileSync(
      join(folder, campaign),
      `seeds: 1\ninclude: [{ system: ./wallet.test.mjs, workload: ${name} }]\n`,
    );
    run(undefined, 'campaign', campaign, '--update-known', 'known.yaml', '--store', 'scratch', '--no-report');
  }
  rmSync(join(folder, 'scratch'), { recursive: true });
  const compare = [
    '--workload',
    'compare:commands=.',
    '--nemesis',
    'none',
    '--time-limit',
    '100ms',
    '--seed',
    '1',
    ...STORE,
  ];
  run(undefined, 'test', './counters.mjs', ...compare);
  run(undefined, 'save', 'counters-1', 'saved', '--runs', '4', ...STORE);
  run(undefined, 'test', 'redis-sentinel', '--world', 'virtual', ...compare, '--time-limit', '600ms');
}

// Membership changes and eventual consistency are stored since 0.6.0.
if (existsSync(join(folder, 'gossip.mjs'))) {
  const pace = 'interval=300ms,duration=1s';
  const load = ['--concurrency', '3', '--rate', '30', '--time-limit', '2s', ...STORE];
  const builtIn = [...load, '--recovery', '4s', '--settle', '6s', '--seed', '1'];
  run(undefined, 'test', 'raft', '--nemesis', `membership:${pace}`, ...builtIn);
  run(undefined, 'test', 'eventual-kv', '--nemesis', `partition:${pace}`, ...builtIn);
  const cells = [
    { workload: 'register:keys=12', nemesis: `partition:${pace}` },
    { workload: 'set', nemesis: `membership:${pace}` },
    { workload: 'counter', nemesis: `kill:${pace}` },
  ];
  // Seeds 1 to 3 pass, and seeds 4 to 6 fail.
  let seed = 0;
  for (const repair of [true, false])
    for (const { workload, nemesis } of cells) {
      const cell = ['--workload', workload, '--nemesis', nemesis, '--param', `repair=${repair}`];
      const phases = ['--recovery', '1s', '--settle', '1s'];
      run(undefined, 'test', './gossip.mjs', ...cell, ...load, ...phases, '--seed', `${++seed}`);
      if (!repair) run(undefined, 'save', `gossip-${seed}`, 'clusters', '--runs', '2', ...STORE);
    }
  writeFileSync(
    join(folder, 'gossip.campaign.yaml'),
    `systems: [{ system: ./gossip.mjs, parameters: { repair: false } }]
workloads: ["register:keys=12", set]
nemeses: ["partition:${pace}"]
concurrency: 3
rate: 30
timeLimit: 2s
recovery: 1s
settle: 1s
seeds: 4..4
`,
  );
  const scratch = ['--store', 'scratch', '--no-report'];
  run(undefined, 'campaign', 'gossip.campaign.yaml', '--update-known', 'known.yaml', ...scratch);
  rmSync(join(folder, 'scratch'), { recursive: true });
}

// Assertions across nodes, client programs and the recovery check came with 0.7.0.
if (existsSync(join(folder, 'primary.mjs'))) {
  const pace = 'interval=500ms,duration=300ms';
  const membership = ['--nemesis', `membership:${pace}`];
  const kill = ['--nemesis', `kill:hosts=n1,${pace}`];
  const cells = [
    membership,
    ['--param', 'bug=usurper', ...membership],
    ['--param', 'bug=read-only', ...kill],
    ['--param', 'bug=read-only', ...kill, '--nemesis', `clock:kinds=bump,bump=10ms,${pace}`],
    ['--param', 'bug=never-joins', ...membership],
    ['--param', 'driver=true', '--world', 'virtual', '--nodes', '1', '--nemesis', 'none'],
  ];
  for (const [i, cell] of cells.entries())
    run(undefined, 'test', './primary.mjs', ...cell, '--seed', `${i + 1}`, ...STORE);
  for (const id of ['primary-2', 'primary-3']) run(undefined, 'save', id, 'primary', '--runs', '2', ...STORE);
  writeFileSync(
    join(folder, 'primary.campaign.yaml'),
    `systems:
  - { system: ./primary.mjs, parameters: { bug: usurper } }
  - { system: ./primary.mjs, parameters: { bug: read-only } }
nemeses: ["kill:targets=all,${pace}"]
seeds: 1
`,
  );
  const scratch = ['--store', 'scratch', '--no-report'];
  run(undefined, 'campaign', 'primary.campaign.yaml', '--update-known', 'known.yaml', ...scratch);
  rmSync(join(folder, 'scratch'), { recursive: true });
}

// Roles, upgrades, procedures and measured regressions came with 0.8.0.
if (existsSync(join(folder, 'shards.mjs'))) {
  const pace = 'interval=300ms,duration=200ms';
  const upgrade = ['--upgrade-from', 'previous', '--nemesis', `maintenance:kinds=upgrade,${pace}`];
  const procedure = ['--nemesis', `maintenance:kinds=procedure,procedures=move,${pace}`];
  // Odd seeds pass, and even seeds fail.
  const cells = [
    ['--nemesis', `partition:between=router/shard,${pace}`, '--nemesis', `kill:hosts=shard,${pace}`],
    ['--param', 'bug=no-sync', '--nemesis', `disk:hosts=shard,kinds=lose-unsynced,${pace}`],
    upgrade,
    ['--param', 'bug=no-migration', ...upgrade],
    procedure,
    ['--param', 'bug=no-restore', ...procedure],
  ];
  for (const [i, cell] of cells.entries())
    run(undefined, 'test', './shards.mjs', ...cell, '--seed', `${i + 1}`, ...STORE);
  run(undefined, 'save', 'shards-2', 'measured', '--budget', '3m', ...STORE);
  for (const id of ['shards-4', 'shards-6'])
    run(undefined, 'save', id, 'operations', '--runs', '0', ...STORE);

  // The general campaign has a store of its own, so that the index lists only its runs.
  const general = ['--param', 'bug=no-restore', '--seeds', '4', '--budget', '4m', '--store', 'general'];
  run('general', 'campaign', './shards.mjs', ...general, '--update-known', 'shards-known.yaml', '--json');

  // The command `accept` came with 0.10.0, like the record of unaccepted failures in `learned`.
  if (existsSync(join(folder, 'general/learned'))) {
    const reason = ['--reason', 'move loses data', '--link', 'https://example.com/bugs/1'];
    const night = ['--param', 'bug=no-restore', '--seeds', '4', '--budget', '4m', '--store', 'nights'];
    run(undefined, 'campaign', './shards.mjs', ...night, '--no-report');
    run(undefined, 'accept', ...reason, '--known', 'accepted.yaml', '--store', 'nights');
    for (const name of readdirSync(join(folder, 'nights')))
      if (name !== 'learned') rmSync(join(folder, 'nights', name), { recursive: true });
  }
}

const runDirectories = ['store/runs', 'general/runs']
  .map((path) => join(folder, path))
  .filter((path) => existsSync(path))
  .flatMap((path) => readdirSync(path).map((id) => join(path, id)));

// A manifest names the programs of its run by their absolute paths.
for (const directory of runDirectories) {
  const manifest = join(directory, 'run.json');
  const text = readFileSync(manifest, 'utf8').replaceAll(folder, '/project');
  writeFileSync(manifest, text.replaceAll(resolve(momus, '../../../..'), '/project/node_modules/momus'));
}

// What was cut short has neither a verdict nor a record, and its last line may be torn.
const cut = join(folder, 'store/runs/cut-short');
mkdirSync(cut);
copyFileSync(join(folder, 'store/runs/abd-1/spec.yaml'), join(cut, 'spec.yaml'));
const history = readFileSync(join(folder, 'store/runs/abd-1/history.jsonl'), 'utf8');
writeFileSync(join(cut, 'history.jsonl'), history.slice(0, 2_000));

// The pages of campaigns are written again from their records.
for (const path of globSync(['*/latest-campaign.html', '*/campaigns/**/*.html'], { cwd: folder }))
  rmSync(join(folder, path));

// Of a page only the run that it holds is of interest; all else is the program that shows it.
for (const directory of runDirectories) {
  rmSync(join(directory, 'findings.html'), { force: true });
  const page = join(directory, 'report.html');
  if (!existsSync(page)) continue;
  const [packed] = /<script [^>]*class="packed">[^<]*<\/script>/.exec(readFileSync(page, 'utf8')) ?? [];
  // The page of a trial is static HTML.
  if (packed === undefined) rmSync(page);
  else writeFileSync(page, `${packed}\n`);
}
