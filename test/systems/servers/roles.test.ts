// @module-tag slow
// @module-tag traced
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { ROOT } from '../../source-files.ts';
import { program, REDIS, TRACING } from '../../suite/requirements.ts';

const temporary = temporaryFolder();

/** Runs the workload `set` in virtual time. */
function run(system: string, flags: string): ReturnType<typeof momus> {
  const common = '--world virtual --workload set --rate 5 --settle 1s --seed 1 --no-report';
  return momus('test', system, ...`${common} ${flags}`.split(' '), '--store', temporary('store'));
}

const LOSSES = '--nemesis kill:restart=no,interval=500ms,duration=0s --time-limit 4s';

describe.runIf(TRACING.isMet())('real servers with roles', { timeout: 900_000 }, () => {
  test.runIf(program('ceph-osd').isMet())(
    'Ceph survives the losses that its roles tolerate',
    { tags: ['nightly'] },
    async () => {
      const { code, out } = await run(join(ROOT, 'examples/roles/ceph.mjs'), LOSSES);
      expect(out).toMatch(/guarantees checked: [^;]*majority-progress/);
      expect(code).toBe(0);
    },
  );

  test.runIf(program('/usr/sbin/mfsmaster').isMet())(
    'MooseFS survives kills of its master',
    { tags: ['nightly'] },
    async () => {
      const flags = '--nemesis kill:hosts=master,interval=2s,duration=500ms --time-limit 5s';
      const { code, out } = await run(join(ROOT, 'examples/roles/moosefs.mjs'), flags);
      expect(out).toContain('guarantees checked: regular, progress');
      expect(code).toBe(0);
    },
  );

  test.runIf(program('mongos').isMet())(
    'MongoDB survives the losses that its roles tolerate',
    { tags: ['nightly'] },
    async () => {
      const { code, out } = await run('mongodb', `--param topology=sharded --param roles=true ${LOSSES}`);
      expect(out).toMatch(/guarantees checked: [^;]*majority-progress/);
      expect(code).toBe(0);
    },
  );

  test.runIf(REDIS.isMet())(
    "Redis Cluster loses the writes of a shard's isolated primary",
    { tags: ['nightly'] },
    async () => {
      const nemesis = 'churn:hosts=shard2,kinds=isolate,interval=1s,duration=12s';
      const { code, out } = await run(
        'redis-cluster',
        `--param roles=true --nemesis ${nemesis} --failover 4s --time-limit 12s`,
      );
      expect(out).toMatch(/\blost\b/);
      expect(code).toBe(1);
    },
  );
});
