// @module-tag slow
// @module-tag node-internals
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import tls from 'node:tls';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { BINDING_NAMES, bindingFor } from '../../../../src/worlds/node/bindings/index.ts';
import { type Binding, internals } from '../../../../src/worlds/node/realm/internals.ts';
import { otherMachineUnless } from '../../../suite/tags.ts';
import { startOnHost } from '../host.ts';
import { project } from '../project.ts';
import { runFiles } from '../world.ts';

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8');

function outputOf(source: string): string {
  const { stdout, stderr, code } = runFiles({ 'main.cjs': source });
  expect(code, stderr).toBe(0);
  return stdout.trim();
}

/** Returns null if this version of Node lacks the binding. */
function realBinding(name: string): Binding | null {
  try {
    return internals().binding(name);
  } catch {
    return null;
  }
}

test('simulated processes share only the listed native members with Momus', () => {
  const listed: Record<string, string> = parse(read('shared-members.yaml'));
  const { host, sim } = startOnHost(join(project({ 'main.cjs': 'setInterval(() => {}, 1000)' }), 'main.cjs'));
  const [running] = host.running;
  while (running!.process === null && sim.step());
  const shared = BINDING_NAMES.flatMap((name) => {
    const real = realBinding(name);
    if (real === null) return [];
    const simulated = bindingFor(name, running!.process!);
    return Object.getOwnPropertyNames(real)
      .filter((member) => typeof real[member] === 'function' || ArrayBuffer.isView(real[member]))
      .filter((member) => simulated[member] === real[member])
      .map((member) => ({ name, member }));
  });
  host.kill(true);
  expect(shared).toContainEqual({ name: 'url', member: 'parse' });
  expect(shared.filter(({ name, member }) => !listed[name]?.split(' ').includes(member))).toEqual([]);
});

test('several processes observe garbage collections, and see none', () => {
  const source = `
    new PerformanceObserver(() => console.log('collected')).observe({ entryTypes: ['gc'] });
    const profiler = new (require('node:v8').GCProfiler)();
    profiler.start();
    for (let i = 0; i < 5000; i++) globalThis.garbage = new Array(1000).fill(i);
    console.log(profiler.stop().statistics.length);`;
  expect([outputOf(source), outputOf(source)]).toEqual(['0', '0']);
});

test('histograms measure virtual time', () => {
  const output = outputOf(`
    const { createHistogram, monitorEventLoopDelay } = require('node:perf_hooks');
    const [delays, deltas] = [monitorEventLoopDelay({ resolution: 100 }), createHistogram()];
    delays.enable();
    deltas.recordDelta();
    setTimeout(() => delays.reset(), 550);
    setTimeout(() => delays.disable(), 2050);
    setTimeout(() => {
      deltas.recordDelta();
      console.log(delays.count, Math.round(delays.mean / 1e6), deltas.count, Math.round(deltas.max / 1e9));
    }, 30_000);`);
  expect(output).toBe('15 100 1 30');
});

test('object URLs belong to one process', () => {
  const resolve = `require('node:buffer').resolveObjectURL`;
  const [url, ...sizes] = outputOf(`
    const [kept, revoked] = ['abc', 'de'].map((text) => URL.createObjectURL(new Blob([text])));
    URL.revokeObjectURL(revoked);
    console.log(kept, ${resolve}(kept).size, ${resolve}(revoked));`).split(' ');
  expect(sizes).toEqual(['3', 'undefined']);
  expect(outputOf(`console.log(${resolve}('${url}'))`)).toBe('undefined');
});

test(
  'default CA certificates belong to one process',
  otherMachineUnless('setDefaultCACertificates' in tls),
  () => {
    const [key, cert] = ['key', 'cert'].map((name) => read(`../../hosts/tls/localhost.${name}.pem`));
    const isTrusted = (prepare: string): string =>
      outputOf(`
        const tls = require('node:tls');
        const pair = ${JSON.stringify({ key, cert })};
        ${prepare}
        tls.createServer(pair).listen(4430);
        const socket = tls.connect({ port: 4430, rejectUnauthorized: false }, () => {
          console.log(socket.authorized);
          process.exit();
        });`);
    expect([isTrusted('tls.setDefaultCACertificates([pair.cert]);'), isTrusted('')]).toEqual([
      'true',
      'false',
    ]);
  },
);

test('process.execve does not replace Momus', otherMachineUnless('execve' in process), () => {
  const { stderr } = runFiles({ 'main.cjs': `process.execve('/bin/false', [], {})` });
  expect(stderr).toMatch(/process\.execve .* in a simulation/);
});
