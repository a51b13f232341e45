import { execa } from 'execa';
import { expect, test } from 'vitest';
import { withSystem } from '../../src/run/user-files/registry-with.ts';
import { unknownServerFields } from '../../src/run/user-files/server-fields.ts';
import { withSystemDefaults } from '../../src/run/user-files/system-file.ts';
import { etcd } from '../../src/systems/servers/etcd/etcd.ts';
import { compatibleServer } from '../../src/systems/servers/index.ts';
import { ROOT } from '../source-files.ts';

const process = { name: 'db', command: ['db'] };

function warningsOf(top: object, deployed: object): string[] {
  const deployment = { processes: () => [process], ...deployed } as never;
  const system = compatibleServer({ name: 'db', protocol: 'redis', deploy: () => deployment, ...top });
  return unknownServerFields(system, deployment);
}

test.each([
  [{ integrity: {} }, {}, 'a system has no field "integrity"; it belongs in the result of deploy'],
  [
    {},
    { integrityChecks: {} },
    'the result of deploy has no field "integrityChecks" (did you mean "integrity"?)',
  ],
  [{}, { weaknesses: () => [] }, 'it belongs next to deploy'],
  [{}, { defaults: { timelimit: 1 } }, 'defaults has no field "timelimit" (did you mean "timeLimit"?)'],
  [{}, { processes: () => [{ ...process, cwd: '/' }] }, 'a process has no field "cwd"'],
])('a server module with %j and %j gets a warning', (top, deployed, message) => {
  expect(warningsOf(top, deployed)).toEqual([expect.stringContaining(message)]);
});

test.each([
  [{ afer: ['kill'] }, 'a weakness has no field "afer" (did you mean "after"?)'],
  [{ after: ['powerloss'] }, 'the unknown fault "powerloss" (did you mean "power loss"?)'],
])('a weakness with %j is rejected', (fields, message) => {
  const weaknesses = () => [{ about: '', source: '', anomalies: ['lost data'], ...fields }];
  expect(() => withSystemDefaults({ ...etcd, weaknesses } as never)).toThrow(message);
});

test('a server module may have fields of its own that begin with an underscore', () => {
  expect(warningsOf({ _port: 1 }, { _state: {} })).toEqual([]);
});

test('a module with an unknown field loads, with one warning', async () => {
  const program = `
import { withSystemDefaults } from './dist/src/run/user-files/system-file.js';
import { compatibleServer } from './dist/src/systems/servers/index.js';
const system = compatibleServer({ name: 'db', protocol: 'redis', urlOf() {}, deploy: () => ({ processes: () => [] }) });
console.log(withSystemDefaults(system).name, withSystemDefaults(system).name);`;
  expect(await execa('node', ['--input-type=module', '--eval', program], { cwd: ROOT })).toMatchObject({
    stdout: 'db db',
    stderr:
      'momus: note: db: ignored: a system has no field "urlOf"; if it is your own field, name it "_urlOf"',
  });
});

const server = {
  nodes: { default: 1, min: 1, max: 1 },
  processes: () => [process],
  ready() {},
  newClient() {},
};
const moduleWith = (fields: object) => ({ ...etcd, name: 'db', deploy: () => server, ...fields });
const compatibleWith = (fields: object) =>
  compatibleServer({ name: 'db', protocol: 'redis', deploy: () => server as never, ...fields });
const inherited = Object.assign(Object.create({ permitsRollback: true }), server);

test.each([
  ['in the result of deploy', moduleWith({ deploy: () => ({ ...server, permitsRollback: true }) })],
  ['as false', moduleWith({ deploy: () => ({ ...server, permitsRollback: false }) })],
  ['in a prototype', moduleWith({ deploy: () => inherited })],
  ['next to deploy', moduleWith({ permitsRollback: true })],
  ['in a compatible server', compatibleWith({ deploy: () => ({ ...server, permitsRollback: true }) })],
  ['next to the deploy of a compatible server', compatibleWith({ permitsRollback: true })],
])('permitsRollback %s is an error that names its replacement', (_, system) => {
  expect(() => withSystem(system as never)).toThrow('has moved to upgrade.permitsRollback');
});

test('upgrade.permitsRollback is accepted', () => {
  const system = moduleWith({ deploy: () => ({ ...server, upgrade: { permitsRollback: true } }) });
  expect(withSystem(system as never).systems).toHaveProperty('db');
});
