// @module-tag slow
// @module-tag serial
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { randomOf } from '../../../src/core/world/random.ts';
import { PostgresClient } from '../../../src/systems/servers/postgres/client.ts';
import { locateBinary } from '../../../src/worlds/local/programs/required.ts';
import { POSTGRES } from '../../../src/worlds/servers/postgres.ts';

/** An address of this test alone, so that the usual port is free. */
const ADDRESS = '127.13.7.3';

const postgres = locateBinary(POSTGRES);

/** Runs a program that comes with the server, which refuses to run as root. */
function asNobody(program: string, ...args: string[]): void {
  const command = [join(dirname(postgres!), program), ...args];
  execFileSync('setpriv', ['--reuid=nobody', '--regid=nogroup', '--clear-groups', ...command], {
    cwd: '/',
    stdio: 'ignore',
  });
}

test.skipIf(process.getuid!() !== 0 || postgres === null)(
  'a standby that Patroni still names as the primary is not read, at any isolation level',
  async () => {
    const folder = mkdtempSync('/tmp/momus-standby-');
    execFileSync('chown', ['nobody', folder]);
    const data = join(folder, 'data');
    asNobody('initdb', '-D', data, '-U', 'postgres', '--auth=trust');
    writeFileSync(join(data, 'standby.signal'), '');
    const flags = `-c listen_addresses=${ADDRESS} -c unix_socket_directories=${folder}`;
    asNobody('pg_ctl', '-w', '-D', data, '-o', flags, '-l', join(folder, 'log'), 'start');
    try {
      const nodes = [{ id: 'n1', number: 1, address: ADDRESS, data: '/data', home: '/home' }];
      for (const isolation of ['serializable', 'repeatable-read', 'read-committed'] as const) {
        const client = new PostgresClient(
          { process: 0, nodes, random: randomOf(1), timeout: 1e9 },
          { isolation, workload: 'set' },
          async () => ADDRESS,
        );
        await client.open('n1');
        expect(await client.invoke({ f: 'read', value: null })).toEqual({ type: 'fail', error: 'standby' });
        await client.close();
      }
    } finally {
      asNobody('pg_ctl', '-w', '-m', 'immediate', '-D', data, 'stop');
      rmSync(folder, { recursive: true });
    }
  },
);
