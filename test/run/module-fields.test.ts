import { expect, test } from 'vitest';
import { readParameters } from '../../src/core/world/parameters.ts';
import { registry } from '../../src/run/registry.ts';
import {
  ACTOR_DEPLOYMENT,
  MESSAGE_DEPLOYMENT,
  PARTS,
  SERVER_DEPLOYMENT,
  SYSTEM,
  unknownFields,
} from '../../src/run/user-files/module-fields.ts';
import { withSystem } from '../../src/run/user-files/registry-with.ts';
import { compatibleServer } from '../../src/systems/servers/index.ts';

const process = { name: 'db', command: ['db'] };

function load(top: object, deployed: object, parameters = {}) {
  const deploy = (options: { parameters: { late?: boolean } }) => ({
    processes: () => [process],
    ...(options.parameters.late ? parameters : deployed),
  });
  return withSystem(compatibleServer({ name: 'db', protocol: 'redis', deploy, ...top } as never)).systems.db!;
}

const failure = { about: '', anomalies: ['lost data'] };

test.each([
  [{ integrity: {} }, 'system has no field "integrity"; it belongs in the result of deploy'],
  [{ urlOf() {} }, 'system has no field "urlOf"; if it is your own field, name it "_urlOf"'],
  [{ guarantees: { safety: [], liveness: [], livenes: [] } }, 'system.guarantees has no field "livenes"'],
  [
    { guarantees: { safety: [], liveness: [{ property: 'progress', given: '', withn: 1 }] } },
    'system.guarantees.liveness[0] has no field "withn" (did you mean "within"?)',
  ],
  [
    { weaknesses: () => [{ ...failure, afer: ['kill'] }] },
    'weaknesses()[0] has no field "afer" (did you mean "after"?)',
  ],
  [
    { weaknesses: () => [{ ...failure, after: ['powerloss'] }] },
    'the unknown fault "powerloss" (did you mean "power loss"?)',
  ],
  [
    { upstreamBugs: () => [{ ...failure, versions: [{ since: '1', fixed: '2' }] }] },
    'upstreamBugs()[0].versions[0] has no field "fixed"',
  ],
])('a system with %j is rejected', (top, message) => {
  expect(() => load(top, {})).toThrow(message);
});

test.each([
  [{ integrety: {} }, 'deploy() has no field "integrety" (did you mean "integrity"?)'],
  [{ integrityChecks: {} }, '(did you mean "integrity"?)'],
  [{ integrity: { sums: { about: '', chek() {} } } }, 'deploy().integrity.sums has no field "chek"'],
  [{ weaknesses: () => [] }, 'it belongs next to deploy'],
  [{ permitsRollback: true }, 'it belongs in upgrade'],
  [{ defaults: { timelimit: 1 } }, 'deploy().defaults has no field "timelimit" (did you mean "timeLimit"?)'],
  [{ mayEnd: [{ say: /x/, because: '' }] }, 'deploy().mayEnd[0] has no field "say"'],
  [{ processes: () => [{ ...process, cwd: '/' }] }, 'processes()[0] has no field "cwd"'],
  [{ roles: ['primary'] }, 'roles must be an object'],
  [{ procedures: { rebuild: { abuot: '' } } }, 'procedures.rebuild needs a function "run"'],
])('a deployment with %j is rejected', (deployed, message) => {
  expect(() => load({}, deployed)).toThrow(message);
});

test('a misspelt field is rejected if only some parameters reach it', () => {
  const system = load({}, {}, { integrety: {} });
  const options = { workload: 'set', bugs: new Set<string>(), parameters: { late: true } };
  expect(() => system.deploy(options)).toThrow('has no field "integrety"');
});

test('a module may have fields of its own that begin with an underscore', () => {
  expect(load({ _port: 1 }, { _state: {}, upgrade: { permitsRollback: true } }).name).toBe('db');
});

test('every built-in system, workload and nemesis has only known fields, so that a module may extend it', () => {
  const inSystem = (system: (typeof registry.systems)[string]) => {
    const parameters = readParameters(system.parameters, {}, system.name);
    const deployment = system.deploy({
      workload: Object.keys(system.serves)[0]!,
      bugs: new Set(),
      parameters,
    });
    const fields =
      'program' in deployment
        ? ACTOR_DEPLOYMENT
        : 'greetings' in deployment
          ? MESSAGE_DEPLOYMENT
          : SERVER_DEPLOYMENT;
    return [...unknownFields(system.name, system, SYSTEM), ...unknownFields(system.name, deployment, fields)];
  };
  expect([
    ...Object.values(registry.systems).flatMap(inSystem),
    ...Object.values(registry.workloads).flatMap((one) => unknownFields(one.name, one, PARTS.workload)),
    ...Object.values(registry.nemeses).flatMap((one) => unknownFields(one.name, one, PARTS.nemesis)),
  ]).toEqual([]);
});

test('a checker with a misspelt field is rejected', () => {
  expect(unknownFields('checker', { check() {}, lookAt: [] }, PARTS.checker)).toMatchObject([
    { message: 'checker has no field "lookAt" (did you mean "looksAt"?)' },
  ]);
});
