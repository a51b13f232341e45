// @module-tag slow
import { expect, test } from 'vitest';
import { type Fault, faultOfOp } from '../../../src/core/faults/fault.ts';
import { cutLinks } from '../../../src/core/faults/grudge.ts';
import { timeLimit } from '../../../src/core/generator/limits.ts';
import { simulateGenerator } from '../../../src/core/generator/simulate.ts';
import { seedRange } from '../../../src/core/spec/campaign/seed-plan.ts';
import type { PlainParameters } from '../../../src/core/spec/plain-parameters.ts';
import { nodesOf, resolveSpec, type SystemTest } from '../../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../../src/core/spec/schema.ts';
import { nodesNamedBy } from '../../../src/core/spec/validate-script.ts';
import { MINUTE, SECOND } from '../../../src/core/world/nanos.ts';
import type { ProcessDeployment } from '../../../src/core/world/process-deployment.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { problemWithRoles } from '../../../src/core/world/roles.ts';
import type { System } from '../../../src/core/world/system.ts';
import type { World } from '../../../src/core/world/world.ts';
import { planFor } from '../../../src/run/perform/test-plan.ts';
import { checkedDeploy } from '../../../src/run/user-files/checked-deploy.ts';
import { generalCampaign } from '../../../src/search/campaign/general/general-campaign.ts';
import { exchangesIn } from '../../../src/search/regress/exchange-nodes.ts';
import { compatibleServer } from '../../../src/systems/servers/compatible/compatible-server.ts';
import { layered } from './layered.ts';

async function resolved(input: SpecInput): Promise<SystemTest> {
  const { system, registry } = await layered();
  return resolveSpec({ nemeses: [], ...input, system, seed: 1 }, registry);
}

async function faultsOf(name: string, ...each: PlainParameters[]): Promise<Fault[]> {
  return faultsIn(await resolved({ nodes: 8, nemeses: each.map((parameters) => ({ name, parameters })) }));
}

function faultsIn(subject: SystemTest): Fault[] {
  const world = { nodes: nodesOf(subject), primaries: () => ['store1-2', 'store2-1'] } as unknown as World;
  const events = simulateGenerator(timeLimit(MINUTE, planFor(subject, world, randomOf(1)).nemesis!), {
    maxEvents: 200,
  });
  return events.filter(({ type }) => type === 'invoke').map(({ f, value }) => faultOfOp(f, value));
}

const groupsOf = (nodes: readonly string[]) => nodes.map((node) => node.split('-')[0]);

test.each([
  [{ nodes: 0 }, 'roles.db.nodes'],
  [{ nodes: null }, 'roles.db.nodes'],
  [{ nodes: { min: 3, max: 2 } }, 'roles.db.nodes'],
  [{ groups: 1.5 }, 'roles.db.groups'],
  [{ tolerates: 3 }, 'roles.db.tolerates'],
  [{ tolerate: 1 }, 'did you mean "tolerates"'],
  [{ members: true }, 'roles.db.members'],
  [{ maintenance: ['vacuum'] }, 'roles.db.maintenance'],
  [{ clients: false }, 'set clients: true'],
])('the role %j is rejected', (change, message) => {
  expect(problemWithRoles({ roles: { db: { nodes: 3, clients: true, ...change } } })).toContain(message);
});

test('further nodes go to the groups that can grow', async () => {
  expect(nodesOf(await resolved({ nodes: 7 })).join(' ')).toBe(
    'monitor1 store1-1 store1-2 store1-3 store2-1 store2-2 gateway1',
  );
});

test.each(['kill', 'pause', 'clock', 'disk', 'lag', 'churn', 'membership', 'maintenance'])(
  '%s stays within the named group',
  async (name) => {
    const faults = await faultsOf(name, { hosts: 'store2' });
    expect(new Set(groupsOf(faults.flatMap(nodesNamedBy)))).toEqual(new Set(['store2']));
  },
);

test('churn cuts the leader of a pair off from the groups that can replace it', async () => {
  const nemeses = [{ name: 'churn', parameters: { hosts: 'store1', kinds: 'isolate' } }];
  const faults = faultsIn(await resolved({ nodes: 6, nemeses }));
  const links = faults.flatMap((fault) => (fault.kind === 'network/cut' ? cutLinks(fault.grudge) : []));
  expect(links.map(String)).toContain('store1-2,monitor1');
});

test('a partition separates a leader from one role alone', async () => {
  const faults = await faultsOf('partition', { between: 'store1/monitor', kinds: 'leader' });
  const links = faults.flatMap((fault) => (fault.kind === 'network/cut' ? cutLinks(fault.grudge) : []));
  expect(new Set(links.map(String))).toEqual(new Set(['store1-2,monitor1', 'monitor1,store1-2']));
});

test('all nemeses together kill only what the roles tolerate, and so must a script', async () => {
  const faults = await faultsOf('kill', { restart: false }, { restart: false });
  expect(groupsOf(faults.flatMap(nodesNamedBy)).sort()).toEqual(['store1', 'store2']);
  const script = { faults: [{ at: 0, kind: 'process/kill' as const, node: 'monitor1', forever: true }] };
  await expect(resolved({ script })).rejects.toThrow('roles.monitor.tolerates');
});

test('a regression exchanges nodes only within their group', async () => {
  const exchanges = exchangesIn(await resolved({}));
  expect(exchanges).toHaveLength(2);
  for (const exchange of exchanges)
    expect(groupsOf([...exchange.values()])).toEqual(groupsOf([...exchange.keys()]));
});

test('the general campaign aims at roles, groups and the links between them', async () => {
  const { system, registry } = await layered();
  const [planned] = generalCampaign(registry, { system, parameters: {}, seeds: seedRange(1, 1) }).tests;
  const drawn = Array.from({ length: 600 }, (_, seed) => seed)
    .filter((seed) => seed < 150 || planned!.scenarioOf!(seed) === 'partitions between roles')
    .flatMap((seed) => planned!.draw!(seed).spec.nemeses);
  const targetsOf = (nemesis: string) =>
    new Set(
      drawn
        .filter(({ name }) => name === nemesis)
        .map(({ parameters }) => parameters.hosts ?? parameters.between),
    );
  expect([...targetsOf('partition')]).toEqual(expect.arrayContaining(['store/monitor', 'gateway/store']));
  expect(targetsOf('churn')).toEqual(new Set(['store', 'store1', 'store2']));
  expect([...targetsOf('kill')].join()).toContain('monitor');
  expect([...targetsOf('disk')].join()).not.toContain('monitor');
});

/** The layered system, with changes to its declaration and its deployment. */
async function changed(fields: Partial<System>, deployment: Partial<ProcessDeployment> = {}) {
  const { system, registry } = await layered();
  const original = registry.systems[system]!;
  const deploy: System['deploy'] = (options) => ({
    ...(original.deploy(options) as ProcessDeployment),
    ...deployment,
  });
  return { system, registry: { ...registry, systems: { [system]: { ...original, deploy, ...fields } } } };
}

async function testWith(deployment: Partial<ProcessDeployment>) {
  const { system, registry } = await changed({}, deployment);
  return generalCampaign(registry, { system, parameters: {}, seeds: seedRange(1, 1) }).tests[0]!;
}

test.each<[string, Partial<System>]>([
  ['cannot be combined with the workload compare', { serves: { compare: ['request'] } }],
  ['cannot be combined with the workload cap', { serves: { cap: ['read', 'write'] } }],
  [
    'cannot be combined with the guarantee availability',
    { guarantees: { safety: [], liveness: ['availability'] } },
  ],
  ['set stores: true', { guarantees: { safety: ['eventual'], liveness: [] } }],
])('a system with roles is rejected: %s', async (message, fields) => {
  const { system, registry } = await changed(fields);
  expect(() => resolveSpec({ system, seed: 1 }, registry)).toThrow(message);
});

test('actors and compatible servers reject roles', () => {
  const roles = { db: { nodes: 3, clients: true } };
  expect(() => checkedDeploy(() => ({ roles, program() {}, client() {} }), 'own.mjs')).toThrow(
    'only for servers',
  );
  const server = compatibleServer({
    name: 'db',
    protocol: 'redis',
    deploy: () => ({ roles, processes: () => [] }),
  });
  expect(() => server.deploy({ workload: 'register', bugs: new Set(), parameters: {} })).toThrow(
    'does not support roles',
  );
});

test.each(['partition', 'disk', 'clock'])('%s cannot hit one process', async (name) => {
  await expect(faultsOf(name, { process: 'store' })).rejects.toThrow('only kill and pause');
});

test('the general campaign hits processes that share a node, and only supervised children', async () => {
  const planned = await testWith({
    processes: ({ role }) =>
      (role === 'gateway' ? ['proxy', 'cache'] : [role!]).map((name) => ({
        name,
        command: ['true'],
        supervises: name === 'proxy',
      })),
  });
  const drawn = Array.from({ length: 1_500 }, (_, seed) => seed)
    .filter((seed) => planned.scenarioOf!(seed) === 'single processes')
    .flatMap((seed) => planned.draw!(seed).spec.nemeses)
    .flatMap(({ name, parameters: { hosts, process } }) => (process ? `${name} ${hosts} ${process}` : []));
  expect(new Set(drawn)).toEqual(
    new Set(
      ['proxy', 'proxy/child', 'cache'].flatMap((name) => [`kill gateway ${name}`, `pause gateway ${name}`]),
    ),
  );
});

test("a run with one role's failover time does not aim at a slower role", async () => {
  const role = { nodes: 3, leader: true, clients: true, members: true };
  const planned = await testWith({ roles: { slow: role, fast: role }, leads: async () => true });
  await planned.failover!.measure(async ({ nemeses }) => ({
    failover: (nemeses[0]!.parameters.hosts === 'slow' ? 5 : 1) * SECOND,
  }));
  const specs = Array.from({ length: 60 }, (_, i) => planned.draw!(i).spec);
  const targetsAt = (time: number) =>
    new Set(
      specs
        .filter(({ failover }) => failover === time)
        .flatMap(({ nemeses }) => nemeses.flatMap(({ parameters }) => parameters.hosts ?? [])),
    );
  expect(targetsAt(SECOND)).toEqual(new Set(['fast']));
  expect(targetsAt(5 * SECOND)).toContain('slow');
});
