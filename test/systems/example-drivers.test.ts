// @module-tag slow

import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { SECOND } from '../../src/core/world/nanos.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registryWith } from '../../src/run/user-files/registry-with.ts';
import { generalCampaign } from '../../src/search/campaign/general/general-campaign.ts';
import { ROOT } from '../source-files.ts';
import { GO, PYTHON_REDIS, program, REDIS, TRACING } from '../suite/requirements.ts';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { keepProjects } from '../worlds/node/project.ts';
import { runServers } from '../worlds/node/servers/run-servers.ts';

keepProjects();

const LOST_RESPONSES = 'reconnect:kind=lost-responses,between=clients,interval=300ms';
const SHORT = { world: 'virtual', timeLimit: 2 * SECOND, rate: 20, concurrency: 3, settle: 0 } as const;

function examples(files = {}) {
  const folder = projectWith([], files);
  cpSync(join(ROOT, 'examples/clients'), folder, { recursive: true });
  return folder;
}

async function expectValidAndDeterministic(module: string, input = {}) {
  const run = async () => (await runServers(module, LOST_RESPONSES, { ...SHORT, ...input })).outcome;
  const { valid, counts, fingerprint } = await run();
  expect(valid).toBe(true);
  expect(counts.ok).toBeGreaterThan(10);
  expect(counts.ok).toBeLessThan(counts.operations!);
  expect((await run()).fingerprint).toBe(fingerprint);
}

/** Tests Redis with another client. */
function runWith(newClient: string) {
  const module = `
    import { programClient } from 'momus/servers';
    import { system as redis } from './redis.mjs';
    export const system = { ...redis, deploy: (options) => ({ ...redis.deploy(options), newClient: ${newClient} }) };`;
  return runServers(join(examples({ 'other.mjs': module }), 'other.mjs'), '', SHORT);
}

const shell = (script: string) => `programClient(${JSON.stringify(['sh', '-c', script])})`;

describe.runIf([TRACING, REDIS, PYTHON_REDIS, GO].every(({ isMet }) => isMet()))('Redis', () => {
  test('a driver in Python passes, and replays', () =>
    expectValidAndDeterministic(join(examples(), 'redis.mjs')));

  test('a driver in Go passes, and replays', { tags: ['nightly'] }, async () => {
    const cwd = examples();
    execFileSync('go', ['build', 'driver.go'], { cwd });
    await expectValidAndDeterministic(join(cwd, 'redis.mjs'), { systemParameters: { language: 'go' } });
  });

  test('a nemesis of the general campaign finds the duplicate of a retry, and passes without the retry', {
    tags: ['nightly'],
  }, async () => {
    const system = join(examples(), 'redis.mjs');
    const registry = await registryWith({ system });
    const [planned] = generalCampaign(registry, {
      system,
      parameters: {},
      seeds: { ranges: [{ from: 1, to: 30 }] },
    }).tests;
    const drawn = Array.from({ length: 100 }, (_, i) => planned!.draw!(i + 1).spec.nemeses).flat();
    const nemeses = drawn.filter(({ parameters }) => parameters.kind === 'lost-responses').slice(0, 1);
    const spec = { ...planned!.resolved.spec, nemeses, timeLimit: 4e9 };
    const isValid = async (retries: number) =>
      (await runSpec(resolveSpec({ ...spec, systemParameters: { retries } }, registry))).outcome.valid;
    expect([await isValid(1), await isValid(0)]).toEqual([false, true]);
  });

  test.each([
    ['*', 'unknown'],
    ['*add\\"*', true],
  ])('the server is not blamed if the driver later exits at operations like %s', async (pattern, valid) => {
    const { outcome } = await runWith(
      shell(`while read -r op; do
        case $op in *'"id":6,'*) : > ~/broken ;; esac
        case $op in ${pattern}) [ ! -e ~/broken ] || { echo 'fatal: broken' >&2; exit 1; } ;; esac
        case $op in *'"add"'*) amount=\${op#*value\\":} ;; *) amount=0 ;; esac
        echo "{\\"type\\":\\"ok\\",\\"value\\":$(redis-cli -h 10.0.0.1 incrby counter \${amount%%,*})}"
      done`),
    );
    expect(outcome.valid).toBe(valid);
    expect(JSON.stringify(outcome.verdicts)).toContain(
      'because the client program exited with code 1: fatal: broken',
    );
  });

  test.each([
    [shell('echo oops >&2; echo Hello; cat'), /not a JSON object.*\n {2}Hello\n.*\n {2}oops/],
    ["programClient(['./absent'])", /absent does not exist/],
  ])('%s ends the test with an error', async (client, message) => {
    await expect(runWith(client)).rejects.toThrow(message);
  });

  test('the verdict explains why a driver that does not respond never succeeds', async () => {
    const { outcome } = await runWith(shell('cat > /dev/null'));
    expect(outcome.verdicts.find(({ checker }) => checker === 'successes')!.reason).toContain(
      'flush its output',
    );
  });
});

test.runIf(
  [TRACING, program('javac'), program('/usr/share/zookeeper/bin/zkServer.sh')].every(({ isMet }) => isMet()),
)("ZooKeeper's Java client passes against a cluster, and replays", { tags: ['nightly'] }, async () => {
  const cwd = examples();
  execFileSync('javac', ['-proc:none', '-cp', '/usr/share/java/*', 'Driver.java'], { cwd });
  await expectValidAndDeterministic(join(cwd, 'zookeeper.mjs'), { timeLimit: 4 * SECOND });
});
