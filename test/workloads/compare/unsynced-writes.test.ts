// @module-tag slow
import { expect, test } from 'vitest';
import { comparedRequests } from '../../../checkers/compared-requests/compared-requests.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import { check } from '../../checkers/story.ts';
import { program, TRACING } from '../../suite/requirements.ts';

const FAST_JVM = 'admin.enableServer=false;-XX:TieredStopAtLevel=1';

for (const [system, systemParameters, server, seed] of [
  [
    'zookeeper',
    { 'force-sync': 'false', settings: FAST_JVM },
    program('/usr/share/zookeeper/bin/zkServer.sh', 'zookeeper'),
    1,
  ],
  ['nats', {}, program('nats-server'), 2],
] as const)
  test.runIf(TRACING.isMet() && server.isMet())(
    `${system} equals its reference node until a power loss discards the writes that it may leave unsynced`,
    { timeout: 300_000 },
    async () => {
      const faults = [
        { at: 1.5e9, kind: 'disk/lose-unsynced', node: 'n1', fate: 'lost' },
        { at: 1.6e9, kind: 'process/start', node: 'n1' },
      ] as const;
      const workload = { workload: 'compare', workloadParameters: { commands: '.', interval: 20 } };
      const load = { nodes: 1, rate: 40, timeLimit: 1.7e9, settle: 0, syncAtStart: true, script: { faults } };
      const input = { system, systemParameters, world: 'virtual', seed } as const;
      const { outcome, history } = await runSpec(resolveSpec({ ...input, ...workload, ...load }, registry));
      const { counts, vacuous } = outcome.verdicts.find(({ checker }) => checker === 'compare')!;
      expect(outcome.valid).toBe(true);
      expect(counts.responses).toBeGreaterThan(20);
      expect(counts.contents).toBeGreaterThan(0);
      expect(counts.dumps).toBe(1);
      expect(vacuous).toEqual([
        'a difference (wrong-contents) was ignored, because the loss of unsynced writes may explain it',
      ]);
      const { anomalies } = check(comparedRequests(), history);
      expect(anomalies.map(({ kind }) => kind)).toEqual(['wrong-contents']);
    },
  );
