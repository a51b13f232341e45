// `npm run bench -- NAME [ARGUMENT ...]` and `npm run docs -- NAME [ARGUMENT ...]`: runs a benchmark, or a generator of documentation.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const INTERNALS = ['--expose-internals', '--no-warnings'];

/** Node's arguments for each task. */
const TASKS = {
  bench: {
    simulator: ['dist/bench/index.js'],
    speed: ['dist/bench/speed/index.js'],
    campaign: ['dist/bench/campaign.js'],
    checkers: ['dist/bench/checkers.js'],
    interleave: ['dist/bench/interleave/index.js'],
    patterns: ['dist/bench/patterns/index.js'],
    'known-bugs': ['dist/bench/known-bugs/index.js'],
    clusters: ['dist/bench/clusters/index.js'],
    operations: ['dist/bench/operations/index.js'],
    regress: ['dist/bench/regress/index.js'],
    requests: ['dist/bench/known-bugs/request-rates.js'],
    'crash-points': ['dist/bench/disk/crash-points.js'],
    disk: ['dist/bench/disk/model.js'],
    programs: [...INTERNALS, '--expose-gc', 'dist/bench/programs.js'],
    virtual: [...INTERNALS, 'dist/bench/virtual.js'],
    suites: ['dist/bench/suites/index.js'],
    linux: ['dist/bench/linux/index.js'],
    reports: ['dist/bench/reports.js'],
  },
  docs: {
    api: ['dist/catalogue/api-page.js'],
    flags: ['dist/catalogue/cli-page.js'],
    pages: ['dist/catalogue/pages.js'],
    picture: ['dist/catalogue/report-picture.js'],
    proof: ['dist/catalogue/proof.js'],
    refusals: ['dist/catalogue/virtual-page.js'],
  },
};

const [group, name = group === 'bench' ? 'simulator' : '', ...args] = process.argv.slice(2);
if (!Object.hasOwn(TASKS[group], name)) {
  console.error(`usage: npm run ${group} -- ${Object.keys(TASKS[group]).join('|')} [ARGUMENT ...]`);
  process.exit(64);
}
const { status } = spawnSync(process.execPath, [...TASKS[group][name], ...args], {
  cwd: join(import.meta.dirname, '..'),
  stdio: 'inherit',
});
process.exitCode = status ?? 1;
