// Records the runs of scenarios with a built release of Momus, into `runs/VERSION-COMMIT/NAME`:
//
//     npx tsx test/releases/fence/record.ts RELEASE_ROOT VERSION-COMMIT NAME...
//
// To fence a new field of `Semantics`, build the last commit without that field in another directory, and record with that build.
// Afterwards, format the new files with `npm run fix`. Never record an existing run again to make a failing test pass.
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { machineFor } from './machine.ts';
import { createProject, momusIn } from './project.ts';
import { SCENARIOS } from './scenarios.ts';

const [root, release, ...names] = process.argv.slice(2);
if (
  root === undefined ||
  release === undefined ||
  names.length === 0 ||
  names.some((name) => !SCENARIOS[name])
)
  throw new Error(
    `usage: record.ts RELEASE_ROOT VERSION-COMMIT NAME... (${Object.keys(SCENARIOS).join(', ')})`,
  );

const writeJson = (file: string, data: unknown) => writeFileSync(file, `${JSON.stringify(data, null, 2)}\n`);

for (const name of names) {
  const scenario = SCENARIOS[name]!;
  const project = mkdtempSync(join(tmpdir(), 'momus-fence-'));
  try {
    createProject(project, resolve(root), scenario);
    momusIn(project, ['test', ...scenario.command.split(' '), '--no-report'], scenario);
    const from = join(project, '.momus/runs', readdirSync(join(project, '.momus/runs'))[0]!);
    const to = join(import.meta.dirname, 'runs', release, name);
    mkdirSync(to, { recursive: true });
    for (const file of ['spec.yaml', 'history.jsonl']) copyFileSync(join(from, file), join(to, file));
    const portable = (file: string) =>
      JSON.parse(readFileSync(join(from, file), 'utf8').replaceAll(project, '/project'));
    const manifest = portable('run.json');
    writeJson(join(to, 'run.json'), manifest);
    writeJson(join(to, 'verdict.json'), portable('verdict.json'));
    writeJson(join(to, 'machine.json'), machineFor(scenario));
    console.log(`${release}/${name}: ${manifest.fingerprint}`);
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
}
