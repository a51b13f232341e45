// @module-tag slow
// @module-tag traced
// A server may ignore a setting that it does not know. A campaign would then draw that setting without testing anything.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { resolveSpec, type SystemTest } from '../../../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../../../src/core/spec/schema.ts';
import { ownSettings } from '../../../../src/core/world/server-parameters.ts';
import { runSpec } from '../../../../src/run/perform/run-spec.ts';
import { registryWith } from '../../../../src/run/user-files/registry-with.ts';
import { deployed } from '../../../../src/search/campaign/general/subject.ts';
import { linuxSystems } from '../../../../src/systems/servers/registry.ts';
import { versionOf } from '../../../../src/worlds/local/programs/version.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import * as needs from '../../../suite/requirements.ts';
import { nightlyUnless } from '../../../suite/tags.ts';
import { PROBES } from './probes.ts';

const temporary = temporaryFolder();

interface Case {
  readonly system: string;
  readonly requires: needs.Requirement;
  /** Whether CI tests the first value of each setting. The nightly tier tests the first value that CI does not. */
  readonly isCheap?: boolean;
  readonly parameters?: Readonly<Record<string, string>>;
  readonly input?: Omit<SpecInput, 'system' | 'seed'>;
  /** Matches the settings that do not apply to these parameters, and options of a JVM, which rejects an unknown option. */
  readonly unused?: RegExp;
}

/** The oldest version in which a setting must take effect. Older versions may ignore it. */
const SINCE: Readonly<Record<string, string>> = {
  ETCD_VERIFY: '3.5',
  ETCD_EXPERIMENTAL_TXN_MODE_WRITE_WITH_SHARED_BUFFER: '3.5',
  ETCD_EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES: '3.5.32',
};

/** etcd verifies its state when it stops. */
const RESTART = {
  script: { faults: [{ at: 0, kind: 'maintenance/restart', node: 'n1' }] },
  timeLimit: 3e9,
} as const;

const CASES: readonly Case[] = [
  {
    system: 'etcd',
    requires: needs.ETCD,
    parameters: { settings: 'logger=zap' },
    input: RESTART,
  },
  {
    system: 'etcd',
    requires: needs.NEWEST_ETCD,
    parameters: { version: process.env.MOMUS_NEWEST_ETCD ?? '' },
    input: RESTART,
  },
  { system: 'redis-sentinel', requires: needs.REDIS, isCheap: true, parameters: { standalone: 'true' } },
  { system: 'redis-cluster', requires: needs.REDIS },
  { system: 'nats', requires: needs.program('nats-server'), isCheap: true },
  { system: 'sqlite', requires: needs.SQLITE, isCheap: true },
  {
    system: 'postgres',
    requires: needs.POSTGRES,
    parameters: { replication: 'none' },
    unused: /^patroni\./,
  },
  // Patroni always turns on `wal_log_hints`, which pg_rewind needs.
  {
    system: 'postgres',
    requires: needs.program('patroni'),
    parameters: { replication: 'sync' },
    // The first node may be a standby, which needs time to receive the tables.
    input: { settle: 10e9 },
    unused: /^wal_log_hints$/,
  },
  {
    system: 'zookeeper',
    requires: needs.program('/usr/share/zookeeper/bin/zkServer.sh'),
    input: { nodes: 3, rate: 100, concurrency: 3, timeLimit: 2e9 },
    unused: /^-XX:/,
  },
  { system: 'mariadb-galera', requires: { needs: 'Galera', isMet: () => existsSync('/usr/lib/galera') } },
  { system: 'kafka', requires: needs.KAFKA },
  { system: 'mysql', requires: needs.MYSQL },
  { system: 'mongodb', requires: needs.MONGOD },
];

/** Each drawn setting of a server with its distinct values, including the settings of its variants. */
function drawnBy(system: string): [name: string, values: string[]][] {
  const { tunables = {}, variants = [] } = linuxSystems[system]!;
  const fixed = variants
    .flatMap((variant) => ownSettings(variant))
    .map(([name, value]) => [name, [value]] as const);
  return [...new Map([...Object.entries(tunables), ...fixed])]
    .filter(([name]) => !name.startsWith('param.'))
    .map(([name, values]) => [name, [...new Set(values.map(String))].reverse()]);
}

/** Removes the differences between the notations of a setting and of a server's report. */
function normalized(value: string | undefined): string | undefined {
  const text = value
    ?.toLowerCase()
    .replace(/^(on|yes|true)$/, '1')
    .replace(/^(off|no|false)$/, '0');
  const [, number, unit] = /^([\d.]+)(k|m)?b?$/.exec(text ?? '') ?? [];
  return number === undefined ? text : String(Number(number) * 1024 ** (unit === 'm' ? 2 : unit ? 1 : 0));
}

/** Runs a server with these settings. Returns its version, and a function that reads the effective value of a setting. */
async function run({ system: name, parameters = {}, input }: Case, settings: readonly (readonly string[])[]) {
  const system = temporary(`${name}.mts`);
  const source = JSON.stringify(join(import.meta.dirname, 'with-probe.ts'));
  if (!existsSync(system))
    writeFileSync(
      system,
      `import { withProbe } from ${source};\nexport const system = withProbe('${name}');`,
    );
  const registry = await registryWith({ system });
  const text = [...settings.map((pair) => pair.join('=')), parameters.settings].join(';');
  const workload = ['set', 'sql', 'kafka'].find((one) => one in linuxSystems[name]!.serves)!;
  const common = {
    system,
    workload,
    world: 'virtual',
    seed: 1,
    systemParameters: { ...parameters, settings: text },
  } as const;
  const { deployment } = deployed(resolveSpec(common, registry) as SystemTest);
  const load = {
    nodes: deployment.nodes.min,
    concurrency: 1,
    rate: 10,
    timeLimit: 0.5e9,
    settle: 0,
    nemeses: [],
  };
  let log = '';
  const { outcome } = await runSpec(resolveSpec({ ...common, ...load, ...input }, registry), {
    onHappening(happening) {
      if (happening.what === 'console') log += `${happening.text.trimEnd()}\n`;
    },
  });
  expect(outcome.verdicts.find(({ checker }) => checker === 'integrity')).toMatchObject({
    valid: true,
    counts: { passed: 1 },
  });
  return {
    version: versionOf(deployment.requires![0]!),
    effective: (setting: string) =>
      new RegExp(`^effective ${setting}=(.*)$`, 'm').exec(log)?.[1] ?? PROBES[name]!.inLog?.(setting, log),
  };
}

test('every built-in server with drawn settings has a probe and a case', () => {
  const names = Object.keys(linuxSystems)
    .filter((name) => drawnBy(name).length > 0)
    .sort();
  expect(Object.keys(PROBES).sort()).toEqual(names);
  expect([...new Set(CASES.map(({ system }) => system))].sort()).toEqual(names);
});

describe.runIf(needs.TRACING.isMet())('every drawn setting takes effect', () => {
  for (const one of CASES) {
    const drawn = drawnBy(one.system).filter(([name]) => !one.unused?.test(name));
    for (const round of one.isCheap ? [0, 1] : [0])
      test.runIf(one.requires.isMet())(
        `${one.system} with ${JSON.stringify(one.parameters ?? {})}, value ${round + 1}`,
        { timeout: 900_000, ...nightlyUnless(one.isCheap === true && round === 0) },
        async () => {
          const settings = drawn.map(([name, values]) => [name, values[round % values.length]!] as const);
          const { version, effective } = await run(one, settings);
          const known = settings.filter(
            ([name]) => version.localeCompare(SINCE[name] ?? '', 'en', { numeric: true }) >= 0,
          );
          expect(Object.fromEntries(known.map(([name]) => [name, normalized(effective(name))]))).toEqual(
            Object.fromEntries(known.map(([name, value]) => [name, normalized(value)])),
          );
        },
      );
  }
});
