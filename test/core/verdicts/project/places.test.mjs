// One test for each place where code runs. MOMUS_WORLD or --world chooses the world.
import { test } from 'momus/test';
import { raise } from './raise.mjs';
import { spawnWorker } from './spawn.mjs';

async function inTest(place) {
  await raise(place, { canCheck: true });
  await new Promise((resolve) => setTimeout(resolve, 100));
}

const PLACES = {
  test: (_, place) => inTest(place),
  'after-return': (_, place) => void setTimeout(() => inTest(place), 200),
  'host-function': ({ host }, place) => host('a').run(() => inTest(place)),
  client: ({ clients }, place) => clients(1, { operations: 1 }, () => inTest(place)),
  'child-of-test': (_, place) => spawnWorker('child', place),
  'thread-of-test': (_, place) => spawnWorker('thread', place),
  program: ({ host }, place) => host('a').run('worker.mjs', place),
};
for (const place of ['child', 'child-without-environment', 'grandchild', 'cluster-worker', 'thread'])
  PLACES[place] = ({ host }) => host('a').run('parent.mjs', place);

// The running world starts no programs, so only the first six apply there.
for (const [i, [place, run]] of Object.entries(PLACES).entries())
  test(`[${place}]${i < 6 ? ' in any world' : ''}`, (tools) => run(tools, place));
