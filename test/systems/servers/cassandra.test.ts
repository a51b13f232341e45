// @module-tag slow
// @module-tag traced
// @module-tag nightly
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { ROOT } from '../../source-files.ts';
import { program, TRACING } from '../../suite/requirements.ts';

const EXAMPLE = join(ROOT, 'examples/cassandra');
const POWER_LOSS =
  '--nodes 1 --workload set --nemesis disk:kinds=lose-unsynced,interval=2s,duration=200ms --time-limit 3s';

const [JAVA_17] = globSync('/usr/lib/jvm/java-17-openjdk-*');
const temporary = temporaryFolder();

/** Runs the example. Returns its result, and the log of the first node. */
async function run(name: string, flags: string) {
  const store = temporary(name);
  const args = [...flags.split(' '), '--seed', '1', '--store', store];
  const result = await momus('test', join(EXAMPLE, 'cassandra.mjs'), ...args);
  const [id] = readdirSync(join(store, 'runs'));
  return { ...result, log: readFileSync(join(store, 'runs', id!, 'logs/n1/cassandra.log'), 'utf8') };
}

describe.runIf(TRACING.isMet() && program('mvn', 'maven').isMet() && JAVA_17 !== undefined)(
  'the Cassandra example',
  { timeout: 1_800_000 },
  () => {
    beforeAll(async () => {
      const home = temporary('cassandra');
      const pom = join(EXAMPLE, 'pom.xml');
      await execa('mvn', [
        '-q',
        '-B',
        '-f',
        pom,
        'dependency:copy-dependencies',
        `-DoutputDirectory=${home}/lib`,
      ]);
      vi.stubEnv('CASSANDRA_HOME', home);
      vi.stubEnv('JAVA_HOME', JAVA_17);
      return () => vi.unstubAllEnvs();
    }, 900_000);

    test('lightweight transactions are linearizable under partitions, with drawn settings', async () => {
      const settings =
        '--param sync=group --param access=compressed --param settings=paxos_variant=v2;commitlog_segment_size=1MiB';
      const faults = '--nodes 3 --nemesis partition:interval=1s,duration=1s --rate 5 --time-limit 5s';
      const { code, out, log } = await run('partitions', `${settings} ${faults}`);
      expect(out).toContain('guarantees checked: linearizable');
      expect(code).toBe(0);
      for (const setting of [
        'commitlog_sync=group',
        'LZ4Compressor',
        'paxos_variant=v2',
        'commitlog_segment_size=1MiB',
      ])
        expect(/Node configuration:.*/.exec(log)?.[0]).toContain(setting);
    });

    test('periodic syncs lose acknowledged writes in a power loss', async () => {
      const { code, out } = await run('periodic', `${POWER_LOSS} --param sync=periodic`);
      expect(out).toMatch(/\blost\b/);
      expect(code).toBe(1);
    });
  },
);
