import { join } from 'node:path';
import { expect, test } from 'vitest';
import { undeclaredIn } from '../../src/cli/commands/doctor/undeclared.ts';
import { ROOT } from '../source-files.ts';
import { projectWith } from '../worlds/hosts/project-with.ts';
import { momus } from './momus.ts';

function moduleWith(system: string, deployment: string): string {
  const module = `export const system = {
    name: 'bare',
    about: 'a server that is never started',
    assumes: { network: 'fair-loss', nodes: 'crash-stop', timing: 'asynchronous' },
    guarantees: { safety: ['linearizable'], liveness: [] },
    serves: { register: ['read', 'write'] },
    deploy: () => ({
      nodes: { default: 3, min: 1, max: 3 },
      startsWithin: 1e9,
      processes: () => [{ name: 'bare', command: ['true'] }],
      ready: async () => true,
      newClient: () => ({}),
      ${deployment}
    }),
    ${system}
  };`;
  return join(projectWith([], { 'bare.mjs': module }), 'bare.mjs');
}

async function suggestions(system: string, deployment = ''): Promise<string[] | undefined> {
  return (await undeclaredIn(moduleWith(system, deployment)))?.map(({ declare }) => declare);
}

test('doctor suggests the declarations that a cluster lacks', async () => {
  const expected = [
    "worlds: ['virtual']",
    "assumes.nodes: 'crash-recovery'",
    'serves.set',
    'leads',
    'caughtUp',
    "assertions: agree 'log entry'",
    "assertions: agree 'leader of term'",
    'members',
  ];
  expect(await suggestions("worlds: ['linux']")).toEqual(expect.arrayContaining(expected));
});

test('a causal store is advised to declare convergence, but no leader', async () => {
  const suggested = await suggestions("guarantees: { safety: ['causal'], liveness: [] }");
  expect(suggested).toContain("safety: ['eventual']");
  expect(suggested).not.toContain('leads');
  expect(suggested?.filter((name) => name.startsWith('assertions'))).toEqual(['assertions']);
});

test('a single server gets no advice about membership', async () => {
  const suggested = await suggestions('', 'nodes: { default: 1, min: 1, max: 1 }');
  expect(suggested).toContain('nodes.max: 3');
  expect(suggested).not.toContain('members');
  expect(suggested).not.toContain('caughtUp');
});

test('doctor shows which role stores data, and names the role that could grow', async () => {
  const roles = '{ agent: { nodes: 4, clients: true }, server: { nodes: 3, stores: true } }';
  const { out, err } = await momus('doctor', moduleWith('', `nodes: undefined, roles: ${roles}`));
  expect(out, err).toMatch(/server3 +0 +stores/);
  expect(out).toContain('roles.server.nodes: { min: 3, max: 5 }');
});

test('the example of `momus init server` declares everything in the tutorial', async () => {
  const undeclared = await undeclaredIn(join(ROOT, 'examples/server/kv.mjs'));
  expect(undeclared?.map(({ declare }) => declare)).toEqual([
    'caughtUp',
    "assertions: agree 'vote'",
    'tunables',
    'maintenance',
    'integrity',
    'checksummedFiles',
    'api, serves.compare',
  ]);
});

test('an algorithm has no general campaign to extend', async () => {
  expect(await undeclaredIn(join(ROOT, 'examples/algorithm/register.mjs'))).toBeUndefined();
});
