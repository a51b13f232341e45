// @module-tag slow
// @module-tag traced
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Op } from '../../../../histories/op.ts';
import { readPlainParameters } from '../../../../src/core/spec/plain-parameters.ts';
import { serverProperties } from '../../../../src/systems/servers/kafka/configuration.ts';
import { PROGRAMS } from '../../../../src/systems/servers/kafka/java.ts';
import { kafka } from '../../../../src/systems/servers/kafka/kafka.ts';
import { MAINTENANCE } from '../../../../src/systems/servers/kafka/maintenance.ts';
import type { Settings } from '../../../../src/systems/servers/kafka/parameters.ts';
import { installFromMaven } from '../../../../src/worlds/local/java/maven.ts';
import { locateBinary } from '../../../../src/worlds/local/programs/required.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { KAFKA, TRACING } from '../../../suite/requirements.ts';
import { textAt } from '../../../suite/warm-commands.ts';

const temporary = temporaryFolder();
const NIGHTLY = { tags: ['nightly'], timeout: 1_800_000 };

/** Runs `momus test kafka` with these flags. */
function run(flags: string) {
  return textAt(temporary('.'), 'test', 'kafka', '--no-report', '--recovery', '0', ...flags.split(/\s+/));
}

/** The history of the stored run that an output names. */
function historyIn(text: string): Op[] {
  const file = temporary(join(/kept in +(\S+)/.exec(text)![1]!, 'history.jsonl'));
  const lines = readFileSync(file, 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}

describe.runIf(KAFKA.isMet() && TRACING.isMet())('real Kafka', () => {
  test('one broker serves every function of the workload', { timeout: 300_000 }, async () => {
    const { code, text } = await run(
      '--seed 1 --nodes 1 --nemesis none --time-limit 3s --settle 0s --rate 40 --workload kafka:pause=10ms,assigns=0.1',
    );
    expect(code, text).toBe(0);
    const served = historyIn(text).flatMap(({ type, f }) => (type === 'ok' ? f : []));
    expect(new Set(served)).toEqual(new Set(kafka.serves.kafka));
  });

  test('Kafka knows and accepts every setting that Momus sets or draws', NIGHTLY, () => {
    const node = { id: 'n1', number: 1, address: '127.0.0.1', data: '/data', home: '/home' };
    const drawn = Object.entries(kafka.tunables!)
      .filter(([name]) => !name.startsWith('param.'))
      .flatMap(([name, values]) => values.map((value) => `${name}=${value}`));
    const files = [...drawn, 'no.such.setting=1'].map((settings, i) => {
      const given = { settings, fsync: 'true', 'unclean-elections': 'true' };
      const parameters = readPlainParameters(kafka.parameters, given, 'kafka') as Settings;
      writeFileSync(temporary(`${i}.properties`), serverProperties(node, [node], parameters));
      return temporary(`${i}.properties`);
    });
    const program = ['-XX:TieredStopAtLevel=1', join(import.meta.dirname, 'CheckSettings.java')];
    const unknown = execFileSync(locateBinary(PROGRAMS[0]!)!, [...program, ...files], { stdio: 'pipe' });
    expect(String(unknown)).toBe('no.such.setting\n');
  });

  test('each maintenance operation succeeds, and loses nothing', NIGHTLY, async () => {
    const { code, text } = await run(
      '--seed 2 --time-limit 12s --nemesis maintenance:kinds=operation,interval=1s,duration=200ms',
    );
    expect(code, text).toBe(0);
    const done = historyIn(text).flatMap(({ f, value }) => (f === 'maintenance/done' ? [value] : []));
    for (const operation of Object.keys(MAINTENANCE)) expect(done).toContainEqual({ operation });
  });

  test('with fsync, groups of the consumer protocol survive faults', NIGHTLY, async () => {
    const { code, text } = await run(
      `--seed 1 --param fsync=true --param group-protocol=consumer
       --nemesis partition:interval=6s,duration=5s,disk:kinds=lose-unsynced,interval=8s,duration=1s`,
    );
    expect(code, text).toBe(0);
  });

  test('without fsync, a power loss of all nodes loses messages', NIGHTLY, async () => {
    const { code, text } = await run(
      `--seed 1 --runs 5 --bail --time-limit 10s --workload kafka:transactions=0
       --nemesis disk:kinds=lose-unsynced,targets=all,interval=4s,duration=1s`,
    );
    expect(code, text).toBe(1);
    expect(text).toMatch(/lost-write|inconsistent-offsets/);
  });

  test('a rolling upgrade from 4.0.1 ends with a new metadata version', NIGHTLY, async () => {
    const previous = { ...PROGRAMS[0]!, package: 'org.apache.kafka:kafka_2.13:4.0.1' };
    await installFromMaven(previous, AbortSignal.timeout(600_000), temporary('4.0.1'));
    const { code, text } = await run(
      `--seed 1 --upgrade-from ${temporary('4.0.1')} --nemesis maintenance:kinds=upgrade,interval=2s --time-limit 25s`,
    );
    expect(code, text).toBe(0);
    expect(historyIn(text)).toContainEqual(
      expect.objectContaining({ f: 'maintenance/done', value: { operation: 'upgrade.finalize' } }),
    );
  });
});
