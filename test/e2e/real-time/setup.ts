import { join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { ROOT } from '../../source-files.ts';
import { SUPERUSER, TUN } from '../../suite/requirements.ts';
import { type Anomaly, reports } from '../anomaly.ts';
import { Project, wordsOf } from '../project.ts';

export const hasLinuxWorld = SUPERUSER.isMet() && TUN.isMet();

export const ENGINE = { DOCKER_HOST: 'unix:///run/momus-engine/docker.sock' };

export function script(name: string): string {
  return join(ROOT, 'scripts', name);
}

/** Expects an anomaly that most real-time runs show. Timing varies, so it tries further seeds if a run does not show it. */
export async function expectFound(
  project: Project,
  args: string,
  anomaly: Anomaly,
  prefix: readonly string[] = [],
): Promise<void> {
  const run = (seed: number) =>
    project.start([...prefix, 'momus', 'test', ...wordsOf(args), `--seed=${seed}`]);
  let result = await run(1);
  const isMissed = () => result.exitCode === 0 || (result.exitCode === 1 && !reports(result.all, anomaly));
  for (let seed = 2; seed <= 8 && isMissed(); seed++) result = await run(seed);
  expect(result.exitCode, result.all).toBe(1);
  expect(isMissed(), `expected the anomaly ${JSON.stringify(anomaly)}:\n${result.all}`).toBe(false);
}

/** Runs a container engine, in a network namespace of its own, during the tests of the calling suite. */
export function useContainerEngine(): void {
  const checkout = new Project(ROOT);
  beforeAll(async () => {
    await checkout.run([script('container-engine.sh'), 'up']);
  });
  afterAll(async () => {
    await checkout.run([script('container-engine.sh'), 'down']);
    await checkout.run('test ! -e /run/netns/momus-engine -a ! -e /var/tmp/momus-engine');
    await checkout.run('grep momus-engine /proc/self/mounts', 1);
  });
}

/** Copies a compose project with two servers, PostgreSQL and a cache into `shop/`. */
export async function addShop(project: Project): Promise<void> {
  project.copy('test/worlds/compose/shop');
  await project.subdirectory('shop/api').install();
}

/** Runs `act` beside three hosts that ssh reaches, each in its own network namespace. `prefix` runs a command where their names resolve. */
export async function withSshHosts(
  project: Project,
  act: (prefix: readonly string[]) => Promise<void>,
): Promise<void> {
  const hosts = join(project.directory, 'hosts');
  await project.run([script('ssh-hosts.sh'), 'up', hosts, '3']);
  try {
    await act([script('ssh-hosts.sh'), 'run', hosts]);
  } finally {
    await project.run([script('ssh-hosts.sh'), 'down', hosts]);
  }
}
