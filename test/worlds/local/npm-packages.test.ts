// @module-tag slow
// @module-tag serial
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { requirementsOf } from '../../../src/core/spec/requirements.ts';
import { QUEUE_PACKAGES } from '../../../src/search/campaign/queue/redis.ts';
import { linuxSystems } from '../../../src/systems/servers/registry.ts';
import {
  missingFor,
  serviceByName,
} from '../../../src/worlds/hosts/virtual-time/simulated/services/services.ts';
import { projectAround } from '../../../src/worlds/local/npm-install.ts';
import {
  installedVersion,
  npmInstall,
  requirePackages,
  VITEST,
} from '../../../src/worlds/local/npm-packages.ts';
import { project } from '../node/project.ts';

test('what the built-in systems, queues and test runners need of npm is tried in that version, and optional for users', () => {
  const { devDependencies, peerDependencies, peerDependenciesMeta } = JSON.parse(
    readFileSync('package.json', 'utf8'),
  );
  const bySystems = Object.values(linuxSystems).flatMap((system) => requirementsOf(system).npm);
  const needed = [...bySystems, ...QUEUE_PACKAGES, VITEST];
  expect(bySystems.length).toBeGreaterThan(0);
  for (const { name, version } of needed) {
    expect(devDependencies).toMatchObject({ [name]: version });
    expect(peerDependencies).toHaveProperty([name]);
    expect(peerDependenciesMeta).toMatchObject({ [name]: { optional: true } });
  }
});

test('a package is found by its folder, and one that is not there is missing', () => {
  expect(installedVersion({ name: 'pg', version: '8.23.1' })).toBe('8.23.1');
  expect(installedVersion({ name: 'no-such-package-here', version: '1.0.0' })).toBeNull();
  expect(
    npmInstall([
      { name: 'pg', version: '8.23.1' },
      { name: '@nats-io/transport-node', version: '3.5.0' },
    ]),
  ).toBe('npm install pg@8.23.1 @nats-io/transport-node@3.5.0');
});

test('a package that is too old is refused where a system needs it', () => {
  const pg = { name: 'pg', version: '9.1.0' };
  expect(() => requirePackages('postgres', [{ ...pg, oldest: '8.9.0' }])).not.toThrow();
  expect(() => requirePackages('postgres', [{ ...pg, oldest: '9.0.0' }])).toThrow(
    'postgres needs pg 9.0.0 or newer, and 8.23.1 is installed: npm install pg@9.1.0',
  );
});

test('packages go into the project that has Momus, and nowhere where there is none', () => {
  expect(projectAround('/home/me/project/node_modules/momus/dist/src/worlds/local/npm-install.js')).toBe(
    '/home/me/project',
  );
  expect(projectAround('/usr/lib/node_modules/momus/dist/src/worlds/local/npm-install.js')).toBe('/usr/lib');
  expect(projectAround('/home/me/momus/src/worlds/local/npm-install.ts')).toBeNull();
});

test('a service whose package is too old says which version it needs', () => {
  const folder = project({
    'node_modules/aedes/package.json': '{ "name": "aedes", "version": "0.45.0" }',
    'node_modules/aedes/index.js': '',
  });
  expect(missingFor(serviceByName('mqtt')!, folder)).toBe(
    'mqtt needs aedes 1.0.0 or newer, and 0.45.0 is installed: npm install --save-dev aedes@latest',
  );
  expect(missingFor(serviceByName('redis')!, folder)).toContain('npm install --save-dev js-redis-server');
});
