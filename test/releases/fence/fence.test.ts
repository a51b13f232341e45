// @module-tag slow
// @module-tag randomized
// @module-tag gate
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { NEWEST, NEWEST_SEMANTICS, type Semantics, semanticsOf } from '../../../src/core/world/semantics.ts';
import { IS_GATE } from '../../suite/tags.ts';
import { describeFence, newestFieldsOf } from './describe-fence.ts';
import { SCENARIOS } from './scenarios.ts';

const FIELDS = Object.keys(NEWEST) as (keyof Semantics)[];

/** These scenarios need no installed server. The others have test files of their own. */
const PORTABLE = Object.keys(SCENARIOS).filter((name) => SCENARIOS[name]!.installed === undefined);

test('every field of Semantics is fenced by a stored run', () => {
  const fenced = new Set(Object.values(SCENARIOS).flatMap(({ fences }) => fences));
  expect([...fenced].sort(), 'see the opening comment of semantics.ts').toEqual(FIELDS.toSorted());
  // Galera runs only in the nightly tier, so it may fence only the field that affects no other server.
  expect(SCENARIOS.galera!.fences).toEqual(['simpleGalera']);
});

test('every scenario with installed programs belongs to a test file', () => {
  const files = readdirSync(import.meta.dirname).filter((name) => name.endsWith('.test.ts'));
  const calls = files.flatMap(
    (name) => readFileSync(join(import.meta.dirname, name), 'utf8').match(/^describeFence\([^;]*/gm) ?? [],
  );
  const unlisted = Object.keys(SCENARIOS).filter((name) => !calls.some((call) => call.includes(`'${name}'`)));
  expect(unlisted.filter((name) => !PORTABLE.includes(name))).toEqual([]);
});

// Few stored runs have version 2, 3 or 4, but saved regressions do.
test('semantics versions 1 to 5 keep their flags', () => {
  const versions = Array.from({ length: NEWEST_SEMANTICS }, (_, i) => i + 1);
  const lastOldVersion = (field: keyof Semantics) =>
    versions.findLast(
      (semantics) => String(semanticsOf({ semantics, world: 'virtual' })[field]) !== String(NEWEST[field]),
    );
  const fieldsOf = (version: number) => FIELDS.filter((field) => lastOldVersion(field) === version).sort();
  expect(versions.slice(0, 5).map(fieldsOf)).toEqual([
    ['ignoresShell', 'omitsLineVariables', 'separateKernels', 'timedLogging'],
    [
      'endlessCrashLoops',
      'evenClockReads',
      'fixedReadiness',
      'forgivingDisk',
      'ignoresStackTraces',
      'lacksChroot',
      'legacyCompose',
      'nodeHttpClients',
      'partialKills',
      'plainContainerRoot',
      'reconnectsToPostgres',
      'separateBoots',
      'serialGo',
      'simpleDiskFaults',
      'simpleGalera',
      'skipsIntegrity',
      'stopsForFiles',
      'strictSdkEvents',
      'timedFaults',
      'unlimitedCalls',
    ],
    ['unbrokenClockLoops'],
    ['defaultFileLimit'],
    [
      'coarseDisk',
      'coarseResults',
      'ignoresFioasync',
      'looseCompose',
      'missesChildCrashes',
      'overlappingCommands',
      'pastEvents',
      'showsHost',
      'simpleWorkloads',
      'unbrokenCounterLoops',
      'unpatchedVoidstar',
      'unwatchedLeaders',
    ],
  ]);
});

/** CI runs these scenarios, which cover every release and kind of program, and those of the newest version. The gate and the nightly tier run all. */
const IN_CI = ['actors', 'kernels', 'disk', 'requests', 'typescript'];

describeFence(
  PORTABLE,
  (name) => !IS_GATE && !IN_CI.includes(name) && newestFieldsOf(SCENARIOS[name]!).length === 0,
);
