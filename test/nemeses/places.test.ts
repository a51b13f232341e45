import { expect, test } from 'vitest';
import { nemeses } from '../../nemeses/registry.ts';
import { hostsCalled } from '../../nemeses/shared/places.ts';
import type { Fault } from '../../src/core/faults/fault.ts';
import { cutLinks } from '../../src/core/faults/grudge.ts';
import { readNemesisParameters } from '../../src/core/spec/nemesis-parameters.ts';
import { parseNemesis } from '../../src/core/spec/nemesis-text.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { shortNemeses } from '../../src/core/spec/short-form.ts';
import { registry } from '../../src/run/registry.ts';
import { schedule } from './schedule.ts';

const SEEDS = Array.from({ length: 20 }, (_, seed) => seed);

/** The faults of a nemesis as it is written, in runs with different seeds. */
function faultsOf(text: string): Fault[][] {
  const { name, parameters } = parseNemesis(text);
  const values = readNemesisParameters(nemeses[name]!, parameters);
  return SEEDS.map((seed) => schedule(name, { seed, parameters: values }).map(({ fault }) => fault));
}

const linksOf = (fault: Fault) => {
  if (fault.kind === 'network/cut') return cutLinks(fault.grudge);
  return fault.kind === 'network/shape' || fault.kind === 'network/reset' ? fault.links : [];
};

test('faults hit the hosts that are named, one of them at a time', () => {
  for (const name of ['kill', 'pause', 'disk', 'clock']) {
    const hit = faultsOf(`${name}:hosts=n2+n5`).flat();
    expect(new Set(hit.flatMap((fault) => ('node' in fault ? [fault.node] : []))), name).toEqual(
      new Set(['n2', 'n5']),
    );
  }
  for (const faults of faultsOf('kill:hosts=n2+n5')) {
    const down = new Set<string>();
    for (const fault of faults) {
      if (fault.kind === 'process/kill') down.add(fault.node);
      if (fault.kind === 'process/start') down.delete(fault.node);
      expect(down.size).toBeLessThan(2);
    }
  }
});

test('faults hit what is between two hosts, both ways and one way, and no other link', () => {
  for (const name of ['partition', 'packet', 'reconnect']) {
    const links = faultsOf(`${name}:between=n1/n4+n2/n3`).flat().flatMap(linksOf);
    const hit = new Set(links.map((link) => link.join('>')));
    expect(hit, name).toEqual(new Set(['n1>n4', 'n4>n1', 'n2>n3', 'n3>n2']));
  }
  const ofClients = faultsOf('partition:between=clients/n1').flat().flatMap(linksOf);
  expect(new Set(ofClients.flat())).toEqual(new Set(['clients', 'n1']));
});

test('a name means a host, else all of its role, or what fits a pattern', () => {
  const hosts = ['api1', 'api2', 'api-3', 'db', 'db2', 'apis'];
  const called = (name: string) => hostsCalled(name, hosts, 'kill');
  expect(called('api')).toEqual(['api1', 'api2', 'api-3']);
  expect(called('db')).toEqual(['db']);
  expect(called('ap*')).toEqual(['api1', 'api2', 'api-3', 'apis']);
  expect(() => called('dbb')).toThrow('kill: unknown host "dbb" (did you mean "db"?)');
});

const resolve = (text: string) =>
  resolveSpec({ system: 'raft', nemeses: [parseNemesis(text)], seed: 1 }, registry);

test('a spec keeps where faults hit, and is read back as the same', () => {
  for (const text of ['kill:hosts=n1+n2', 'partition:between=n1/n2', 'reconnect:between=clients/n2']) {
    const resolved = resolve(text);
    expect(shortNemeses(resolved)).toBe(text);
    expect(resolveSpec(resolved.spec, registry).spec).toEqual(resolved.spec);
  }
  expect(Object.keys(resolve('kill').spec.nemeses[0]!.parameters)).toEqual(
    Object.keys(nemeses.kill!.parameters).filter((name) => name !== 'process'),
  );
});

test('places that there are not, or where such a fault can’t be, are refused', () => {
  expect(() => resolve('kill:hosts=n9')).toThrow('nemesis kill: hosts: unknown host "n9"');
  expect(() => resolve('kill:between=n1/n2')).toThrow(
    'this nemesis targets hosts, not the links between them',
  );
  expect(() => resolve('partition:between=n1/n1')).toThrow('has the same host at both ends');
  expect(() => resolve('partition:between=n1/n2/n3')).toThrow('is not a link; write two hosts, as in api/db');
  expect(() => resolve('partition:between=n1')).toThrow('"n1" is not a link');
});
