import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { formatSpec } from '../../../src/core/spec/file/format.ts';
import { readSpecFile } from '../../../src/core/spec/file/read-spec.ts';
import { readYaml } from '../../../src/core/spec/file/yaml-file.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { specSchema } from '../../../src/core/spec/schema.ts';
import type { ScriptedFault } from '../../../src/core/spec/script.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { toyRegistry } from './toy-registry.ts';

const temporary = temporaryFolder();

const read = (text: string) => readYaml(specSchema, text, 't.yaml');

function mistakes(text: string): string[] {
  try {
    read(text);
  } catch (error) {
    return (error as Error).message.split('\n');
  }
  return [];
}

test('durations, numbers, lists and nemeses in either form are read', () => {
  const text = `
system: echo
timeLimit: 1.5m
settle: 0
seed: 7
bugs: [deaf]
nemeses:
  - noise:loud=true
  - name: nap
    parameters: { x: 3 }
model: { timing: asynchronous, clockError: 4ms }
`;
  expect(read(text).data).toEqual({
    system: 'echo',
    timeLimit: 90e9,
    settle: 0,
    seed: 7,
    bugs: ['deaf'],
    nemeses: [
      { name: 'noise', parameters: { loud: 'true' } },
      { name: 'nap', parameters: { x: 3 } },
    ],
    model: { timing: 'asynchronous', clockError: 4e6 },
  });
});

const script = (...faults: readonly string[]) =>
  `system: echo\nscript:\n  faults:\n${faults.map((fault) => `    - { at: 1s, ${fault} }\n`).join('')}`;

test('times in faults are written as all others, and read as nanoseconds where they are numbers', () => {
  const faultsIn = (...faults: readonly string[]) => read(script(...faults)).data.script?.faults;
  const given = faultsIn(
    'kind: disk/slow, node: n1, fsync: 1.5s',
    'kind: clock/strobe, node: n1, by: -5ms, period: 10ms, lasts: 1s',
    'kind: network/shape, links: [[n1, n2]], policy: { latency: { base: 10ms, tail: 0 }, loss: 0.5 }',
  );
  const older = faultsIn(
    'kind: disk/slow, node: n1, fsync: 1500000000',
    'kind: clock/strobe, node: n1, by: -5000000, period: 10000000, lasts: 1000000000',
    'kind: network/shape, links: [[n1, n2]], policy: { latency: { base: 10000000, tail: 0 }, loss: 0.5 }',
  );
  // The order of their fields shows in histories.
  expect(JSON.stringify(given)).toBe(JSON.stringify(older));
  expect(given?.[0]).toEqual({ at: 1e9, kind: 'disk/slow', node: 'n1', fsync: 1.5e9 });
  const spec = resolveSpec({ system: 'echo', seed: 1 }, toyRegistry).spec;
  const text = formatSpec({ ...spec, script: { faults: given as readonly ScriptedFault[] } });
  expect(text).toContain('fsync: 1.5s');
  expect(read(text).data.script?.faults).toEqual(given);
});

test.each([
  [
    script('kind: disk/slow, node: n1, fsync: -1s'),
    't.yaml:4:51: script.faults.0.fsync: "-1s" is not a duration; write a number and a unit: 500ms, 30s, 2m, 1h',
  ],
  ['nodez: 5', 't.yaml:1:1: unknown setting "nodez" (did you mean "nodes"?)'],
  ['system: echo\nnodes: 0', 't.yaml:2:8: nodes: expected a whole number of nodes from 1 to 1000'],
  ['rate: -3', 't.yaml:1:7: rate: expected more than 0 operations per second'],
  ['timeLimit: 30', 't.yaml:1:12: timeLimit: expected a time with its unit: 500ms, 30s, 2m, 1h'],
  [
    'timeLimit: 30 sec',
    't.yaml:1:12: timeLimit: "30 sec" is not a duration; write a number and a unit: 500ms, 30s, 2m, 1h',
  ],
  [
    'model:\n  timing: sync',
    't.yaml:2:11: model.timing: unknown value "sync" (did you mean "synchronous"?); choose from synchronous, ' +
      'partially-synchronous, asynchronous',
  ],
  ['nemeses:\n  - nam: kill\n    name: x', 't.yaml:2:5: unknown setting "nam" (did you mean "name"?)'],
  ['nemeses: [a=b]', 't.yaml:1:11: nemeses.0: nemesis "a=b": begins with a parameter; write name:a=b'],
  [
    'world: mars',
    't.yaml:1:8: world: unknown value "mars"; choose from auto, sim, virtual, linux, stdio, running',
  ],
  ['- a\n- b', 't.yaml:1:1: expected settings (name: value), not a list'],
])('%j is refused with its place', (text, line) => {
  expect(mistakes(text)).toEqual([line]);
});

test('what is no YAML is refused with its place', () => {
  expect(mistakes('system: "echo')[0]).toMatch(/^t\.yaml:1:14: Missing closing "quote/);
  expect(mistakes('a: 1\na: 2')[0]).toMatch(/^t\.yaml:2:1: "a" is a duplicate key/);
});

test('two unknown settings are two lines', () => {
  expect(mistakes('nodez: 5\nsystem: echo\nrat: 3')).toEqual([
    't.yaml:1:1: unknown setting "nodez" (did you mean "nodes"?)',
    't.yaml:3:1: unknown setting "rat" (did you mean "rate"?)',
  ]);
});

test('mistakes that only the registry knows have their place too', () => {
  const { data, locate } = read('seed: 1\nsystem: echo\nnemeses:\n  - noise\n  - name: swrm\n');
  expect(() => resolveSpec({ ...data, system: 'echo', seed: 1 }, toyRegistry, locate)).toThrow(
    't.yaml:5:11: unknown nemesis "swrm" (did you mean "swarm"?)',
  );
});

test('none is no nemesis, alone and in a list', () => {
  for (const text of ['none', '[none]', '[{ name: none }]'])
    expect(read(`nemeses: ${text}\n`).data.nemeses).toEqual([]);
  expect(read('nemeses: noise,nap\n').data.nemeses).toHaveLength(2);
});

test('a spec written to a file reads back as the same spec', () => {
  const { spec } = resolveSpec(
    { system: 'echo', bugs: ['deaf'], beyondModel: true, seed: '007' },
    toyRegistry,
  );
  const file = temporary('spec.yaml');
  writeFileSync(file, formatSpec(spec));
  const { data } = readSpecFile(file);
  expect(resolveSpec({ ...data, system: data.system!, seed: data.seed! }, toyRegistry).spec).toEqual(spec);
  expect(data.seed).toBe('007');
});

test('a spec file that is not there is one line', () => {
  expect(() => readSpecFile(temporary('none.yaml'))).toThrow(/none\.yaml: no such file; name a spec file/);
});
