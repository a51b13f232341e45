import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { firstTest } from '../../../src/worlds/compose/first-test.ts';
import { project as folderWith } from '../node/project.ts';
import { read } from './files.ts';

test('the first test asks the service that users ask, has databases read all they keep, and is one that Node can read', () => {
  const project = read(`
services:
  db: { image: postgres, ports: ["5432:5432"], volumes: ["data:/var/lib/postgresql/data"] }
  web:
    image: web
    depends_on: [db]
    ports: ["80:3000"]
    healthcheck: { test: [CMD, curl, "http://localhost:3000/up"] }
volumes: { data: }
`);
  const text = firstTest(project, "my 'own'.yaml");
  expect(text).toContain("fetch('http://web:3000/'");
  expect(text).toContain('// web: port 3000, ready once `curl http://localhost:3000/up` succeeds');
  expect(text).toContain("if (['db'].includes(name)) await service.losePower();");
  expect(text).toContain("await host('db').run('sh', '-c', 'pg_dumpall ");
  const file = join(folderWith({}), 'first.mjs');
  writeFileSync(file, text);
  expect(spawnSync(process.execPath, ['--check', file], { encoding: 'utf8' })).toMatchObject({
    status: 0,
    stderr: '',
  });
});

test('only a server that shows pages is asked for one', () => {
  const broker = 'broker: { image: mosquitto, ports: ["1883:1883"] }';
  expect(firstTest(read(`services: { ${broker} }`), 'compose.yaml')).not.toContain('fetch(');
  expect(
    firstTest(
      read(`services: { web: { image: a, ports: ["22:22", "80:8000"] }, ${broker} }`),
      'compose.yaml',
    ),
  ).toContain("fetch('http://web:8000/'");
});
