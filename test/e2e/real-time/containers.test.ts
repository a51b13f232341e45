// @module-tag slow
// @module-tag e2e
// @module-tag serial
// @module-tag needs-tun
import { once } from 'node:events';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { ROOT } from '../../source-files.ts';
import { CONTAINERS } from '../../suite/requirements.ts';
import { type Project, pinned, projects, TARBALL, wordsOf } from '../project.ts';
import { addShop, ENGINE, hasLinuxWorld, script, useContainerEngine } from './setup.ts';

const { empty, installed } = projects();

describe.runIf(hasLinuxWorld && CONTAINERS.isMet())('with a container engine', () => {
  useContainerEngine();
  let project: Project;

  beforeAll(async () => {
    project = installed().with(ENGINE);
    project.copy('test/worlds/compose/networks');
    project.copy('test/worlds/compose/stacks');
    await addShop(project);
  });

  test('a compose project with asynchronous commits loses writes', { tags: ['nightly'] }, async () => {
    const unsafe = project.with({ COMMIT: 'off' });
    const lostWrite = { kind: 'failed', text: 'strictly equal' };
    await unsafe.violation('test ./shop/commits.test.mjs --seed 1 --no-report', lostWrite);
  });

  test('with synchronous commits it loses no write', { tags: ['nightly'] }, async () => {
    await project.momus('test ./shop/commits.test.mjs --seed 1');
  });

  test('the networks of a compose file are isolated', { tags: ['nightly'] }, async () => {
    await project.momus('test ./networks/networks.test.mjs');
  });

  test('a stale cache is found in real time', async () => {
    await project.violation('test ./shop/cache.test.mjs --world linux', {
      kind: 'failed',
      text: "'1' !== '2'",
    });
  });

  describe('with further images', { tags: ['nightly'] }, () => {
    beforeAll(async () => {
      await project.run([script('container-engine.sh'), 'stacks']);
    });

    for (const name of ['wiki', 'queue', 'balancer', 'metrics', 'broker'])
      test(`the ${name} stack passes its test`, async () => {
        await project.momus(`test ./stacks/${name}/${name}.test.mjs --no-report`);
      });

    test('the test that `momus init compose.yaml` writes passes on a correct stack', async () => {
      const stack = project.subdirectory('stacks/balancer');
      await stack.momus('init compose.yaml');
      await stack.momus('test ./compose.test.mjs --no-report');
    });
  });

  test('faults reach containers that already run', async () => {
    const app = join(ROOT, 'test/worlds/remote/stand-ins/units');
    for (const name of ['shop-a', 'shop-b'])
      await project.run([
        ...wordsOf(`docker run --detach --name ${name} --env SEATS=/tmp/seats`),
        `--volume=${app}:/app`,
        'node:26',
        'node',
        '/app/shop.mjs',
      ]);
    project.copy('test/worlds/remote/containers.test.mjs');
    // The addresses of the containers exist only in the engine's network namespace.
    await project.run('ip netns exec momus-engine momus test ./containers.test.mjs');
    await project.run('docker rm --force shop-a shop-b');
  });

  test('Momus starts itself in a container, as on macOS, and SIGKILL leaves no container', async () => {
    const wallet = empty().with({ ...ENGINE, MOMUS_CONTAINER: 'as-needed' });
    wallet.copy('test/e2e/wallet', '.');
    wallet.write('package.json', '{ "momus": { "container": { "image": "node-with-postgres:26" } } }');
    // The engine has no network, and npm finds packages in its cache only through a lockfile with their URLs.
    await wallet.install(
      '--prefer-offline',
      '--omit-lockfile-registry-resolved=false',
      TARBALL,
      pinned('pg'),
    );
    const printed = await wallet
      .with({ npm_config_offline: 'true' })
      .violation('test wallet.test.mjs --seed 1 --no-report', 'out-of-bounds');
    expect(printed).toContain('db: PostgreSQL');

    const containers = () => wallet.run('docker ps --all --format {{.Names}}');
    const running = wallet.start('momus test wallet.test.mjs --runs 1000');
    try {
      await once(running.stdout, 'data');
      expect(await containers()).toContain('momus-container-');
    } finally {
      running.kill('SIGKILL');
    }
    await expect.poll(containers, { interval: 500 }).not.toContain('momus-container-');
  });
});
