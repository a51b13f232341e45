// Violations that a real-time run finds with high probability, but not with certainty.
import { beforeAll, describe, expect, test } from 'vitest';
import { type Project, projects, wordsOf } from '../project.ts';
import { addShop, ENGINE, hasLinuxWorld, useContainerEngine, withSshHosts } from '../real-time/setup.ts';

const { installed } = projects();

const STALE_READS =
  '--param reads=serializable --nemesis partition:kinds=one+halves,interval=1s,duration=4s --workload register:keys=1 --time-limit 30s --settle 3s';

/** Expects a violation within three seeds. */
async function expectFound(project: Project, args: string, prefix: readonly string[] = []): Promise<void> {
  const run = (seed: number) =>
    project.start([...prefix, 'momus', 'test', ...wordsOf(args), `--seed=${seed}`]);
  let result = await run(1);
  for (const seed of [2, 3]) if (result.exitCode === 0) result = await run(seed);
  expect(result.exitCode, result.all).toBe(1);
}

describe.runIf(hasLinuxWorld)('in real time', () => {
  useContainerEngine();
  let project: Project;

  beforeAll(async () => {
    project = installed();
    await project.run('momus doctor --install etcd postgres');
  });

  test('serializable reads of etcd are stale', () => expectFound(project, `etcd ${STALE_READS}`));

  test('serializable reads of etcd are stale on hosts that ssh reaches', () =>
    withSshHosts(project, (prefix) =>
      expectFound(project, `etcd --host ssh://n1 --host ssh://n2 --host ssh://n3 ${STALE_READS}`, prefix),
    ));

  test('PostgreSQL allows write skew at repeatable read', () =>
    expectFound(
      project,
      'postgres --workload append --param isolation=repeatable-read --nemesis none --rate 200 --time-limit 15s --settle 1s',
    ));

  test('a stale Raft leader serves stale reads', () =>
    expectFound(
      project,
      'raft --world linux --bug stale-leader-read --workload register:keys=1 --nemesis partition:kinds=leader,interval=2s,duration=2s --time-limit 30s --settle 2s',
    ));

  test('a compose project with asynchronous commits loses writes', async () => {
    await addShop(project);
    await expectFound(
      project.with({ ...ENGINE, CACHE: 'off', COMMIT: 'off' }),
      './shop/shop.mjs --nemesis kill:hosts=db,interval=2s,duration=500ms --time-limit 10s --settle 1s',
    );
  });
});
