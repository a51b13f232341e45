// @module-tag slow
// @module-tag node-internals
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { inVersion } from '../../../src/core/world/versions.ts';
import {
  bypassedBy,
  counterpartOf,
  foreignPackageIn,
  hasOtherCode,
} from '../../../src/worlds/local/programs/counterparts.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { runStore } from './run-store.ts';

const temporary = temporaryFolder();
const SOURCE = readFileSync(join(import.meta.dirname, 'store/server.mjs'), 'utf8');
let count = 0;

function directoryWith(files: Record<string, string>): string {
  const directory = temporary(`release-${count++}`);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

const release = (source = `${SOURCE}// old`): string => directoryWith({ 'server.mjs': source });

test('an upgrade that would change no code is an error', async () => {
  await expect(runStore('upgrade', { upgradeFrom: release(SOURCE) })).rejects.toThrow('has the same code');
  await expect(runStore('upgrade', { upgradeFrom: directoryWith({ other: '' }) })).rejects.toThrow('has no ');
  await expect(runStore('upgrade')).rejects.toThrow('would change nothing');
});

test('a previous release that starts the current code is no upgrade', async () => {
  const wrapper = `import ${JSON.stringify(join(import.meta.dirname, 'store/server.mjs'))};`;
  const { outcome } = await runStore('upgrade', { upgradeFrom: release(wrapper), nodes: 1, world: 'sim' });
  expect(outcome.valid).toBe('unknown');
  expect(JSON.stringify(outcome.verdicts)).toContain('n1 ran the same code in both versions');
});

test('the code that a wrapper has bypassed is found in the release', () => {
  const current = directoryWith({ 'lib/kv.py': 'new', 'lib/log.py': '' });
  const old = directoryWith({ 'lib/kv.py': 'old', 'lib/log.py': '' });
  expect(bypassedBy(join(current, 'lib/kv.py'), old)).toBe(join(old, 'lib/kv.py'));
  expect(bypassedBy(join(current, 'lib/log.py'), old)).toBeUndefined();
});

test('a dependency that the previous release has not installed is named', () => {
  const old = directoryWith({ 'package.json': '{ "dependencies": { "@db/log": "1" } }' });
  const own = [join(old, 'node_modules/@db/log/index.js'), '/kv/node_modules/tsx/index.js'];
  expect(foreignPackageIn(own, old)).toBeUndefined();
  expect(foreignPackageIn(['/kv/node_modules/@db/log/index.js'], old)).toBe('@db/log');
});

test('a rolling upgrade follows the roles, spares dependencies and waits for each node', async () => {
  const { outcome, events, blindSpots } = await runStore('upgrade', { upgradeFrom: release() }, 'roles');
  expect(events('version', 'ready').map(({ f, node }) => `${node!.slice(0, -1)} ${f}`)).toEqual(
    ['back', 'back', 'front'].flatMap((role) => [`${role} maintenance/version`, `${role} maintenance/ready`]),
  );
  expect(blindSpots).not.toContain('upgrade');
  expect(outcome.valid).toBe(true);
});

test('crash-upgrade shows a changed file format, and the anomaly names the versions', async () => {
  const upgradeFrom = release(SOURCE.replace("'items'", "'values'"));
  const { anomalies } = await runStore('crash-upgrade', { upgradeFrom, nodes: 1, rate: 15, timeLimit: 2e9 });
  expect(anomalies.find((anomaly) => anomaly.kind.startsWith('lost'))?.message).toContain(
    'Versions: current on n1',
  );
});

test('a procedure that leaves nodes in the previous release has a blind spot', async () => {
  const { blindSpots } = await runStore('procedure,procedures=move', {
    upgradeFrom: release(),
    timeLimit: 2e9,
  });
  expect(blindSpots).toContain('before the upgrade had reached every node');
});

test('a test of rollbacks that ends without one has a blind spot', async () => {
  const { blindSpots } = await runStore('rollback', { upgradeFrom: release(), timeLimit: 1.3e9 }, 'rollback');
  expect(blindSpots).toContain('before any node was rolled back');
});

test('a rollback needs the permission of the module', async () => {
  await expect(runStore('rollback', { upgradeFrom: release() })).rejects.toThrow('permitsRollback');
  const { events, outcome } = await runStore('rollback', { upgradeFrom: release() }, 'rollback');
  expect(events('version').map(({ value }) => value)).toContainEqual({ version: 'previous' });
  expect(outcome.valid).toBe(true);
});

test('a JAR is found under another version number, and is replaced in a class path', () => {
  const jar = join(directoryWith({ 'lib/kv-1.5.jar': 'new' }), 'lib/kv-1.5.jar');
  const old = directoryWith({ 'lib/kv-1.4.jar': 'old' });
  const version = { name: 'previous', paths: [[jar, counterpartOf(jar, old, [])!]] as const, unchanged: [] };
  expect(inVersion(version, `-cp=/a.jar:${jar}`)).toBe(`-cp=/a.jar:${old}/lib/kv-1.4.jar`);
});

test('the libraries of an unchanged launcher count as code, and documents do not', () => {
  const files = { 'bin/kv.sh': '', 'lib/kv.py': '', 'README.md': '' };
  const differsIn = (name: string): boolean => {
    const old = directoryWith({ ...files, [name]: 'old' });
    return hasOtherCode(join(directoryWith(files), 'bin/kv.sh'), join(old, 'bin/kv.sh'), old);
  };
  expect([differsIn('lib/kv.py'), differsIn('README.md')]).toEqual([true, false]);
});
