import { base64, CLIENT_PORT } from './api.ts';
import { type Body, type EtcdRequest, mapBytes, RPCS } from './requests.ts';

/** The fields that are flags of `etcdctl`. */
const FLAGS: Readonly<Record<string, (value: unknown) => string>> = {
  limit: (value) => `--limit=${value}`,
  revision: (value) => `--rev=${value}`,
  sort_order: (value) => `--order=${value}`,
  sort_target: (value) => `--sort-by=${value === 'MOD' ? 'MODIFY' : value}`,
  serializable: () => '--consistency=s',
  keys_only: () => '--keys-only',
  prev_kv: () => '--prev-kv',
  lease: (value) => `--lease=${hex(value)}`,
  ignore_value: () => '--ignore-value',
  ignore_lease: () => '--ignore-lease',
  physical: () => '--physical',
};

/** For each RPC that `etcdctl` can send, its command. A word that begins with `$` is a field. */
const COMMANDS: Readonly<Record<string, string>> = {
  Range: 'get $key $range_end',
  Put: 'put $key $value',
  DeleteRange: 'del $key $range_end',
  Compact: 'compaction $revision',
  LeaseRevoke: 'lease revoke $ID',
  LeaseKeepAlive: 'lease keep-alive --once $ID',
  LeaseTimeToLive: 'lease timetolive $ID',
  LeaseLeases: 'lease list',
  MemberList: 'member list',
  MemberRemove: 'member remove $ID',
  Status: 'endpoint status',
  Defragment: 'defrag',
  MoveLeader: 'move-leader $targetID',
  AuthEnable: 'auth enable',
  AuthDisable: 'auth disable',
  AuthStatus: 'auth status',
  UserAdd: 'user add $name --new-user-password $password',
  UserGet: 'user get $name',
  UserList: 'user list',
  UserDelete: 'user delete $name',
  UserGrantRole: 'user grant-role $user $role',
  UserRevokeRole: 'user revoke-role $name $role',
  RoleAdd: 'role add $name',
  RoleGet: 'role get $role',
  RoleList: 'role list',
  RoleDelete: 'role delete $role',
  RoleGrantPermission: 'role grant-permission $name $permType $key $range_end',
  RoleRevokePermission: 'role revoke-permission $role $key $range_end',
};

/** Formats a request for `etcdctl`, or for `curl` if `etcdctl` cannot send all its fields. */
export function formatRequest({ command, body, user }: EtcdRequest): string {
  const { perm, ...rest } = body;
  const words = wordsOf(COMMANDS[command], { ...rest, ...(perm as Body) });
  if (words !== undefined)
    return ['etcdctl', ...(user ? [`--user=${user}:${user}`] : []), ...words].join(' ');
  const curl = `curl localhost:${CLIENT_PORT}/v3/${RPCS[command]!.path} -d '${JSON.stringify(mapBytes(body, base64))}'`;
  return user === undefined ? curl : `${curl} # as ${user}`;
}

function wordsOf(template: string | undefined, fields: Body): string[] | undefined {
  const words = template?.split(' ');
  const flags = Object.keys(fields).filter((name) => !words?.includes(`$${name}`));
  if (words === undefined || flags.some((name) => FLAGS[name] === undefined)) return undefined;
  // Boundary values, such as an empty key or a negative ID, do not survive a command line.
  const isPlain = ([name, value]: [string, unknown]) =>
    typeof value === 'object' || /^\w+$/.test(String(value)) || (name === 'range_end' && value === '\0');
  if (!Object.entries(fields).every(isPlain)) return undefined;
  const argumentOf = (name: string): string[] => {
    const value = fields[name];
    if (value === undefined) return [];
    return [value === '\0' ? '--from-key' : name.endsWith('ID') ? hex(value) : String(value)];
  };
  return [
    ...words.flatMap((word) => (word.startsWith('$') ? argumentOf(word.slice(1)) : [word])),
    ...flags.map((name) => FLAGS[name]!(fields[name])),
  ];
}

function hex(id: unknown): string {
  return BigInt(String(id)).toString(16);
}
