import { expect, test } from 'vitest';
import type { Fault } from '../../src/core/faults/fault.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../src/core/world/nanos.ts';
import { type Setting, schedule } from './schedule.ts';

const SEEDS = Array.from({ length: 200 }, (_, seed) => seed);

type Cut = Extract<Fault, { readonly kind: 'network/cut' }>;

/** What one set of connections goes through. */
interface Outage {
  /** How long nothing comes, one way at least, before they break; and of that how long the other way still works. */
  readonly silence: Nanos;
  readonly oneWay: Nanos;
  /** How long nobody can connect again. */
  readonly down: Nanos;
  readonly cuts: readonly Cut[];
  readonly links: readonly (readonly string[])[];
}

/** The first outage of each seed. */
function outages(setting: Setting = {}): Outage[] {
  return SEEDS.flatMap((seed) => {
    const faults = schedule('reconnect', { seed, ...setting });
    const resetAt = faults.findIndex(({ fault }) => fault.kind === 'network/reset');
    const healed = faults.find(({ fault }) => fault.kind === 'network/heal');
    if (healed === undefined) return [];
    const reset = faults[resetAt]!;
    const cuts = faults.slice(0, resetAt);
    return {
      silence: reset.time - cuts[0]!.time,
      oneWay: cuts[1]!.time - cuts[0]!.time,
      down: healed.time - reset.time,
      cuts: cuts.map(({ fault }) => fault as Cut),
      links: (reset.fault as Extract<Fault, { readonly kind: 'network/reset' }>).links,
    };
  });
}

test('connections fall silent one way and then the other, break, and can be made again, at once or later', () => {
  const all = outages();
  expect(all.length).toBeGreaterThan(180);
  const count = (which: (outage: Outage) => boolean) => all.filter(which).length;
  for (const { cuts, links } of all) {
    const [first, second] = cuts.map(({ grudge }) =>
      Object.entries(grudge).flatMap(([to, senders]) => senders.map((from) => `${from}>${to}`)),
    );
    expect(cuts.map(({ mode }) => mode)).toEqual(['drop', 'drop']);
    expect(links.map(([from, to]) => `${from}>${to}`)).toEqual(first);
    expect(second!.toSorted()).toEqual(links.map(([from, to]) => `${to}>${from}`).sort());
  }
  expect(count(({ oneWay }) => oneWay === 0)).toBeGreaterThan(30);
  expect(count(({ oneWay, silence }) => oneWay === silence && silence > 0)).toBeGreaterThan(30);
  expect(count(({ oneWay, silence }) => oneWay > 0 && oneWay < silence)).toBeGreaterThan(30);
  expect(count(({ down }) => down === 0)).toBeGreaterThan(50);
  expect(count(({ down }) => down > 0)).toBeGreaterThan(50);
});

test('whatever time-out a client has, some silences are shorter and some longer; and so with its delay of reconnection', () => {
  const all = outages({ given: { between: 'clients', interval: '1ms' } });
  for (const limit of [200 * MILLISECOND, SECOND, 5 * SECOND]) {
    for (const time of ['silence', 'down'] as const) {
      const longer = all.filter((outage) => outage[time] > limit).length;
      const shorter = all.filter((outage) => outage[time] > 0 && outage[time] < limit).length;
      expect([longer > 5, shorter > 5], `${time} ${limit}`).toEqual([true, true]);
    }
  }
});

test('it befalls the connections of clients and those between nodes, and of clients only where there are any', () => {
  const ofClients = ({ links }: Outage) => links.every((link) => link.includes('clients'));
  const ofNodes = ({ links }: Outage) => !links.flat().includes('clients');
  const all = outages();
  expect(all.filter(ofClients).length).toBeGreaterThan(50);
  expect(all.filter(ofNodes).length).toBeGreaterThan(50);
  expect(all.filter((outage) => !ofClients(outage) && !ofNodes(outage))).toEqual([]);
  expect(new Set(outages({ clients: false }).map(ofNodes))).toEqual(new Set([true]));
  expect(new Set(outages({ nodes: 1 }).map(ofClients))).toEqual(new Set([true]));
});
