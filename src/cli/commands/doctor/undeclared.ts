import {
  ACROSS_NODES,
  claimsConvergence,
  claimsSessions,
} from '../../../../workloads/guarantees/checkers-for.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { Registry } from '../../../core/spec/registry.ts';
import { resolveSpec } from '../../../core/spec/resolve.ts';
import { worldsOf } from '../../../core/world/system.ts';
import { hasRoles, type Topology, testedGroupsIn } from '../../../core/world/topology.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import {
  deployed,
  isCluster,
  isWeaklyConsistent,
  largestGroupOf,
  type Subject,
  showsLosses,
} from '../../../search/campaign/general/subject.ts';

/** A declaration that a server module lacks, and what the general campaign would test with it. */
export interface Undeclared {
  readonly declare: string;
  readonly tests: string;
}

interface Capability {
  readonly declare: string | ((subject: Subject) => string);
  readonly tests: string;
  readonly isDeclared: (subject: Subject) => boolean;
  /** Default: it suits every server. */
  readonly suits?: (subject: Subject) => boolean;
}

const isReplicated = ({ deployment }: Subject) => isCluster(largestGroupOf(deployment, deployment.nodes.max));
const hasEqualNodes = ({ test }: Subject) => !hasRoles(test.topology);
const hasQuorums = (subject: Subject) => isReplicated(subject) && !isWeaklyConsistent(subject.test);
const hasEntries = (field: object = {}) => Object.keys(field).length > 0;

/** With roles, the size belongs to a role. The suggestion names the role that most likely has a quorum. */
function maxNodes(max: number): (subject: Subject) => string {
  return ({ test: { topology } }) => {
    if (!hasRoles(topology)) return `nodes.max: ${max}`;
    const { role, nodes } = testedGroupsIn(topology).toSorted(
      (a, b) =>
        Number(b.mayHaveLeader) - Number(a.mayHaveLeader) ||
        Number(b.storesData) - Number(a.storesData) ||
        b.nodes.length - a.nodes.length,
    )[0]!;
    return `roles.${role}.nodes: { min: ${nodes.length}, max: ${max} }`;
  };
}

/** An invariant of consensus. An `agree` assertion declares it if its name matches `names`. */
function agreement(name: string, tests: string, names: RegExp): Capability {
  return {
    declare: `assertions: agree '${name}'`,
    tests,
    suits: hasQuorums,
    isDeclared: ({ deployment: { assertions = [] } }) =>
      assertions.some((assertion) => 'agree' in assertion && names.test(assertion.agree)),
  };
}

/** The most valuable capabilities come first. */
const CAPABILITIES: readonly Capability[] = [
  {
    declare: "worlds: ['virtual']",
    tests: 'anything: the campaign runs only in virtual time',
    isDeclared: ({ test }) => worldsOf(test.system).includes('virtual'),
  },
  { declare: maxNodes(3), tests: 'replication and failover', isDeclared: isReplicated },
  {
    declare: "assumes.network: 'fair-loss'",
    tests: 'partitions and lost messages',
    isDeclared: ({ test }) => test.spec.model.network !== 'reliable',
  },
  {
    declare: "assumes.nodes: 'crash-recovery'",
    tests: 'restarts after kills and power losses',
    isDeclared: ({ test }) => test.spec.model.nodes !== 'crash-stop',
  },
  {
    declare: "assumes.timing: 'asynchronous'",
    tests: 'unbounded delays and clock skew',
    isDeclared: ({ test }) => test.spec.model.timing === 'asynchronous',
  },
  {
    declare: 'serves.set',
    tests: 'lost writes that a later write would hide',
    isDeclared: showsLosses,
  },
  {
    declare: "safety: ['eventual']",
    tests: 'that the replicas converge',
    suits: (subject) => isReplicated(subject) && isWeaklyConsistent(subject.test),
    isDeclared: ({ test }) => claimsConvergence(test.workloadOptions),
  },
  {
    declare: `safety: ['${ACROSS_NODES}']`,
    tests: 'session tokens, with clients that change nodes',
    suits: (subject) => isReplicated(subject) && claimsSessions(subject.test.workloadOptions),
    isDeclared: ({ test }) => test.workloadOptions.guarantees.includes(ACROSS_NODES),
  },
  {
    declare: 'leads',
    tests: 'faults aimed at the leader',
    suits: hasQuorums,
    isDeclared: ({ deployment }) => deployment.leads !== undefined,
  },
  {
    declare: 'caughtUp',
    tests: 'that every follower receives the acknowledged writes',
    suits: isReplicated,
    isDeclared: ({ deployment }) => deployment.caughtUp !== undefined,
  },
  {
    declare: 'assertions',
    tests: 'divergence of replicas that no client sees',
    suits: (subject) => isReplicated(subject) && !hasQuorums(subject),
    isDeclared: ({ deployment }) => hasEntries(deployment.assertions),
  },
  agreement('log entry', 'that all nodes apply the same entry at each index', /entr|appl|log|commit/i),
  agreement('leader of term', 'that each term has at most one leader', /leader|primary/i),
  agreement('vote', 'that a node votes only once in each term', /vote|ballot/i),
  {
    declare: 'members',
    tests: 'removing and adding nodes during faults',
    suits: isReplicated,
    isDeclared: ({ test }) => test.memberRules !== undefined,
  },
  {
    declare: "liveness: ['majority-progress']",
    tests: 'progress while a minority stays down',
    suits: (subject) => isReplicated(subject) && hasEqualNodes(subject),
    isDeclared: ({ test }) => test.liveness.some(({ property }) => property === 'majority-progress'),
  },
  {
    declare: 'tolerates',
    tests: 'progress while some nodes of a role stay down',
    suits: (subject) => !hasEqualNodes(subject),
    isDeclared: ({ test }) => test.topology.some(({ tolerates }) => tolerates > 0),
  },
  {
    declare: maxNodes(5),
    tests: 'minorities of two nodes',
    suits: isReplicated,
    isDeclared: ({ deployment }) => largestGroupOf(deployment, deployment.nodes.max) >= 5,
  },
  {
    declare: 'tunables',
    tests: 'rare code paths, with settings such as a small snapshot interval',
    isDeclared: ({ test }) => hasEntries(test.system.tunables),
  },
  {
    declare: 'maintenance',
    tests: 'snapshots, compaction and other routine operations during faults',
    isDeclared: ({ deployment }) => hasEntries(deployment.maintenance),
  },
  {
    declare: 'integrity',
    tests: "stored data, with the server's own checks",
    isDeclared: ({ deployment }) => hasEntries(deployment.integrity),
  },
  {
    declare: 'checksummedFiles',
    tests: 'corrupt files on a minority of the nodes',
    suits: isReplicated,
    isDeclared: ({ test }) => test.system.checksummedFiles !== undefined,
  },
  {
    declare: 'api, serves.compare',
    tests: 'the whole API, by comparing replicas and restarts',
    suits: hasEqualNodes,
    isDeclared: ({ test }) => test.spec.workload === 'compare',
  },
];

/** Lists the capabilities that no workload or variant of a module declares. Returns undefined if the module has no servers. */
export async function undeclaredIn(module: string): Promise<Undeclared[] | undefined> {
  const subjects = await subjectsOf(module);
  if (subjects.length === 0) return undefined;
  return CAPABILITIES.filter(
    ({ suits = () => true, isDeclared }) => subjects.some(suits) && !subjects.some(isDeclared),
  ).map(({ declare, tests }) => ({
    declare: typeof declare === 'string' ? declare : declare(subjects[0]!),
    tests,
  }));
}

/** The default topology of a module, if it declares roles. */
export async function topologyIn(module: string): Promise<Topology | undefined> {
  return (await subjectsOf(module)).map(({ test }) => test.topology).find(hasRoles);
}

async function subjectsOf(module: string): Promise<Subject[]> {
  const registry: Registry = await registryWith({ system: module });
  const system = registry.systems[module]!;
  const world = worldsOf(system).includes('virtual') ? 'virtual' : worldsOf(system)[0];
  return [{}, ...(system.variants ?? [])].flatMap((systemParameters) =>
    Object.keys(system.serves).flatMap((workload) => {
      try {
        const input = { system: module, workload, systemParameters, world, nemeses: [], seed: 1 } as const;
        const test = resolveSpec(input, registry);
        return test.servers ? [deployed(test)] : [];
      } catch (error) {
        // A variant may lack a workload, and a module may need parameters that only a test supplies.
        if (error instanceof UsageError) return [];
        throw error;
      }
    }),
  );
}
