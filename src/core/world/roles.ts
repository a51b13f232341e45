import { didYouMean } from '../text/did-you-mean.ts';

/** One kind of node, such as a router or a storage server. */
export interface Role {
  /** The size of each group. With a range, the nodes beyond the minimum of a test are spread evenly over the groups. */
  readonly nodes: number | { readonly min: number; readonly max: number };
  /** The number of shards or replica sets. Default: 1. */
  readonly groups?: number;
  /** How many nodes of each group may be lost permanently, while the system keeps its guarantees and makes progress. Default: 0. */
  readonly tolerates?: number | 'minority';
  /** Whether clients connect to these nodes. At least one role needs it. */
  readonly clients?: boolean;
  /** Whether these nodes store the clients' data, unlike routers and coordinators. Default: true if no other role is under test. */
  readonly stores?: boolean;
  /** Whether each group has a leader that can change. `leads` is called only for these nodes. */
  readonly leader?: boolean;
  /** Whether the deployment's `members` can remove and add these nodes. */
  readonly members?: boolean;
  /** The maintenance operations that apply to these nodes. Default: all, or none for a dependency. */
  readonly maintenance?: readonly string[];
  /** Whether the system only uses these servers, which are not under test. */
  readonly dependency?: boolean;
}

/** Roles by name, in start order. */
export type Roles = Readonly<Record<string, Role>>;

const FLAGS = ['clients', 'stores', 'leader', 'members', 'dependency'] as const;
const FIELDS = ['nodes', 'groups', 'tolerates', 'maintenance', ...FLAGS];

export function groupSizeOf({ nodes }: Role): { readonly min: number; readonly max: number } {
  return typeof nodes === 'number' ? { min: nodes, max: nodes } : nodes;
}

/** The supported numbers of nodes of all roles together. */
export function totalSizeOf(roles: Roles): { default: number; min: number; max: number } {
  const total = (bound: 'min' | 'max'): number =>
    Object.values(roles).reduce((sum, role) => sum + (role.groups ?? 1) * groupSizeOf(role)[bound], 0);
  return { default: total('min'), min: total('min'), max: total('max') };
}

/** Whether a deployment declares roles, of which one serves the clients. */
export function declaresRoles(deployment: { readonly roles?: unknown }): boolean {
  return Object.values(deployment.roles ?? {}).some((role) => role?.clients === true);
}

/** Describes the first mistake in the `roles` of a deployment. */
export function problemWithRoles(deployment: Readonly<Record<string, unknown>>): string | undefined {
  if (deployment.roles === undefined) return undefined;
  if (!isRecord(deployment.roles))
    return 'roles must be an object, as in { storage: { nodes: 3, clients: true } }';
  const roles = deployment.roles as Roles;
  for (const [name, role] of Object.entries(roles)) {
    if (!/^[a-z]{2,20}$/.test(name) || name === 'clients')
      return `roles.${name}: a role's name must have 2 to 20 lowercase letters, and must not be "clients"`;
    if (!isRecord(role)) return `roles.${name} must be an object, as in { nodes: 3 }`;
    const problem = problemWith(role, Object.keys(deployment.maintenance ?? {}));
    if (problem !== undefined) return `roles.${name}.${problem}`;
  }
  const roleWith = (flag: keyof Role): string | undefined =>
    Object.keys(roles).find((name) => roles[name]![flag]);
  if (!roleWith('clients')) return 'roles: set clients: true for the role that clients connect to';
  if (Object.values(roles).every(({ dependency }) => dependency))
    return 'roles: every role is a dependency, so nothing is under test';
  if (deployment.leads && !roleWith('leader'))
    return 'roles: set leader: true for the role that "leads" applies to';
  const changesMembers = deployment.members ?? deployment.operator;
  if (changesMembers && !roleWith('members'))
    return 'roles: set members: true for the role that "members" applies to';
  if (!changesMembers && roleWith('members'))
    return `roles.${roleWith('members')}.members needs "members" in the result of deploy`;
  const nodes = deployment.nodes as Readonly<Record<string, number>> | undefined;
  return nodes && Object.entries(totalSizeOf(roles)).some(([bound, size]) => nodes[bound] !== size)
    ? 'nodes contradicts the sizes in roles; remove "nodes"'
    : undefined;
}

function problemWith(role: Role, operations: readonly string[]): string | undefined {
  const unknown = Object.keys(role).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) return `${unknown} is an unknown field${didYouMean(unknown, FIELDS)}`;
  const { min, max, ...rest } = { ...groupSizeOf(role) };
  if (!isAtLeast(min, 1) || !isAtLeast(max, min) || Object.keys(rest).length > 0)
    return 'nodes must be a positive integer, or { min, max } with 1 <= min <= max';
  const { groups = 1, tolerates = 0, maintenance = [] } = role;
  if (!isAtLeast(groups, 1)) return 'groups must be a positive integer';
  const flag = FLAGS.find((field) => typeof (role[field] ?? false) !== 'boolean');
  if (flag !== undefined) return `${flag} must be true or false`;
  // Clients need a node that remains.
  const most = role.clients ? min - 1 : min;
  if (tolerates !== 'minority' && !(isAtLeast(tolerates, 0) && tolerates <= most))
    return `tolerates must be 'minority', or an integer from 0 to ${most}`;
  if (!Array.isArray(maintenance)) return 'maintenance must be an array of names';
  const stray = maintenance.find((name) => !operations.includes(name));
  return stray === undefined
    ? undefined
    : `maintenance has the unknown operation "${stray}"${didYouMean(String(stray), operations)}`;
}

function isAtLeast(value: number, least: number): boolean {
  return Number.isInteger(value) && value >= least;
}

function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
