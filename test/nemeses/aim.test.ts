import { expect, test } from 'vitest';
import { nemeses } from '../../nemeses/registry.ts';
import type { Link, NodeId } from '../../src/core/faults/fault.ts';
import { cutLinks } from '../../src/core/faults/grudge.ts';
import { schedule } from './schedule.ts';

const SEEDS = Array.from({ length: 40 }, (_, seed) => seed);

function faultsAt(name: string, aim: readonly NodeId[], given = {}) {
  return SEEDS.flatMap((seed) => schedule(name, { seed, aim, given, clients: false })).map(
    ({ fault }) => fault,
  );
}

/** The links that faults cut, shape or reset. */
function linksHit(name: string, aim: readonly NodeId[], given = {}): (readonly Link[])[] {
  return faultsAt(name, aim, given).flatMap((fault) => {
    if (fault.kind === 'network/cut') return [cutLinks(fault.grudge)];
    return fault.kind === 'network/shape' || fault.kind === 'network/reset' ? [fault.links] : [];
  });
}

test('what befalls nodes befalls those that it is aimed at, each of them, and no others', () => {
  for (const name of ['kill', 'pause', 'disk', 'clock']) {
    const hit = faultsAt(name, ['n2', 'n5']).flatMap((fault) => ('node' in fault ? [fault.node] : []));
    expect(new Set(hit), name).toEqual(new Set(['n2', 'n5']));
  }
});

test('links go bad where they begin or end at a node that is aimed at', () => {
  for (const name of ['packet', 'partition', 'reconnect']) {
    const all = linksHit(name, ['n2']);
    expect(all.length, name).toBeGreaterThan(40);
    for (const link of all.flat()) expect(link, name).toContain('n2');
  }
});

test('those that are aimed at are cut off from all others: alone, several together, one way', () => {
  const ways = new Set<string>();
  for (const links of linksHit('partition', ['n1', 'n2'])) {
    const crossing = new Set(links.map((link) => link.join('>')));
    const off = ['n1', 'n2'].filter((node) =>
      links.some((link) => link.includes(node) && link.includes('n5')),
    );
    const both = links.every(([from, to]) => crossing.has(`${to}>${from}`));
    expect(links).toHaveLength((both ? 2 : 1) * off.length * (5 - off.length));
    ways.add(
      `${off.join('+')} ${both ? 'both ways' : `one way, ${off.includes(links[0]![0]) ? 'out' : 'in'}`}`,
    );
  }
  for (const off of ['n1', 'n2', 'n1+n2'])
    for (const way of ['both ways', 'one way, out', 'one way, in']) expect(ways).toContain(`${off} ${way}`);
});

test('every nemesis can be aimed at all nodes, and at one unless it needs a successor', () => {
  // `sites` needs running programs, and has its own tests.
  for (const name of Object.keys(nemeses).filter((one) => one !== 'sites')) {
    if (name === 'churn') expect(() => schedule(name, { aim: ['n1'] })).toThrow('needs at least 2 nodes');
    else expect(schedule(name, { aim: ['n1'] }).length, name).toBeGreaterThan(0);
    expect(schedule(name, { aim: ['n1', 'n2'], nodes: 2 }).length, name).toBeGreaterThan(0);
  }
});

test('who aims at nobody, or at a node that there is not, is told', () => {
  expect(() => schedule('kill', { aim: [] })).toThrow('the list of fault targets is empty');
  expect(() => schedule('kill', { aim: ['n9'], nodes: 2 })).toThrow(
    'unknown fault target n9; choose from the nodes n1, n2',
  );
});
