// @module-tag slow
import { expect, test } from 'vitest';
import {
  missingFor,
  serviceByName,
} from '../../../src/worlds/hosts/virtual-time/simulated/services/services.ts';
import { project } from '../node/project.ts';

test('a service whose packages are missing names them with the command that installs them', () => {
  const postgres = serviceByName('postgres')!;
  const folder = project({
    'node_modules/@electric-sql/pglite/package.json': '{ "main": "main.js" }',
    'node_modules/@electric-sql/pglite/main.js': '',
  });
  expect(missingFor(postgres, folder)).toBe(
    "the simulator's postgres is not installed: npm install --save-dev @electric-sql/pglite-socket; on Linux the real one runs if it is there (on Debian apt-get install postgresql)",
  );
});
