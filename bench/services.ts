import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newProject, ROOT, runMomus } from './as-user.ts';

const START = `
import { test } from 'momus/test';
test('the database starts', ({ compose }) => compose('compose.yaml'));`;

/** CPU time of a test that starts PostgreSQL by its own entrypoint: at its first start, and with the volume that is kept from then on. */
export async function startOfDatabase(): Promise<string> {
  // Makes it another service than those before.
  const settings = JSON.stringify({ POSTGRES_PASSWORD: 'secret', BENCH: String(Date.now()) });
  const seconds: string[] = [];
  for (let i = 0; i < 2; i++) {
    const folder = newProject('database');
    writeFileSync(join(folder, 'start.test.mjs'), START);
    writeFileSync(
      join(folder, 'compose.yaml'),
      `services: { db: { image: "postgres:15", environment: ${settings}, healthcheck: { test: pg_isready -U postgres } } }`,
    );
    const used = await runMomus(folder, ['test', 'start.test.mjs']);
    if (used.code !== 0) throw new Error(used.printed);
    seconds.push(`${used.seconds.toFixed(1)} s`);
  }
  return seconds.join(', ');
}

/** Runs a test under the same faults twice, since the first run may also make the volumes of the databases. Gives the speed of the second, and the memory of all processes. */
export async function fiveServices(): Promise<string> {
  let measured = '';
  for (let i = 0; i < 2; i++) {
    const folder = newProject('votes');
    cpSync(join(ROOT, 'test/worlds/compose/votes'), folder, { recursive: true });
    // It finds a bug; a report would repeat the run.
    const used = await runMomus(folder, ['test', 'votes.test.mjs', '--seed', '1', '--no-report']);
    const [, virtual] = /([\d.]+)s of virtual time/.exec(used.printed) ?? [];
    if (virtual === undefined) throw new Error(used.printed);
    measured = `${(Number(virtual) / used.seconds).toFixed(1)} × real time, ${used.mb} MB at most`;
  }
  return measured;
}
