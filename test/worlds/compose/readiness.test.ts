// @module-tag slow
import { expect, test } from 'vitest';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { readinessOf } from '../../../src/worlds/hosts/virtual-time/composed/readiness.ts';
import { Simulation } from '../../../src/worlds/sim/simulation.ts';
import { ReadinessWatch } from '../../../src/worlds/traced/readiness-watch.ts';

/** Watches a service without ports that runs for some time and is started again after a pause, over and over. Gives when others could count on it, or why not. */
function outcomeOf({ runs, pause }: { runs: number; pause: number }): string {
  const sim = new Simulation({ random: randomOf(1) });
  const machine = {
    at: (time: number, act: () => void) => sim.at(time, act),
    get now() {
      return sim.now;
    },
    network: { ports: { owned: () => [] } },
  } as never;
  const service = { name: 'worker', ports: [] };
  let outcome = '';
  const watch = new ReadinessWatch(
    readinessOf({ container: { service, health: null, exposed: [] }, isJob: false } as never, () => null),
    {
      machine,
      isGone: () => false,
      onReady: () => (outcome = `ready after ${sim.now / SECOND} s`),
      onFailure: (why) => (outcome = why),
    },
  );
  const start = () => {
    watch.begin();
    sim.at(sim.now + runs * SECOND, () => {
      watch.end({ code: 1, error: 'it last printed: no state', log: [] });
      sim.at(sim.now + pause * SECOND, start);
    });
  };
  start();
  while (outcome === '' && sim.step());
  return outcome;
}

test('a service that ends again and again is never ready, and the reason is its end', () => {
  expect(outcomeOf({ runs: 1, pause: 30 })).toBe(
    'worker is not ready after 2m: it has ended with exit code 1, it last printed: no state',
  );
  expect(outcomeOf({ runs: 60, pause: 30 })).toBe('ready after 10 s');
});
