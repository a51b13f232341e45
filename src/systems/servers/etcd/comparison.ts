import { type Attempt, ServerClient } from '../shared/server-client.ts';
import type {
  ApiCheck,
  Completion,
  Contents,
  Invocation,
  NodeLocation,
  ProcessDeployment,
  ServerClientContext,
} from '../toolkit.ts';
import { ERRORS } from './api.ts';
import { formatRequest } from './format-request.ts';
import { Gateway } from './gateway.ts';
import { type Body, type EtcdRequest, etcdRequests, LONG_TTL, RPCS } from './requests.ts';

/** The errors that the store's contents determine. */
const REJECTION =
  /key not found|(value|lease) is provided|duplicate key|has been compacted|future revision|lease not found|lease already exists|(user|role) name (already exists|not found)|not granted|permission denied|authentication failed|root user does not|authentication is not enabled|key is not provided|too many operations|too large lease TTL|invalid auth management/;

/** Further errors of the RPCs whose responses are not compared. */
const VOLATILE_REJECTION =
  /Not Found|member|learner|leader transferee|not leader|Peer URLs|unhealthy|downgrade|version/i;

const ALL_KEYS = { key: '\0', range_end: '\0' };

/** The API and the client for the workload `compare`. Automatic compaction changes the contents over time. */
export function etcdComparison(
  autoCompacts: boolean,
  skipsSyncs: boolean,
): Required<Pick<ProcessDeployment, 'api' | 'newClient'>> {
  const checks: ApiCheck[] = autoCompacts ? ['replicas'] : ['reference', 'replicas', 'restart'];
  return {
    newClient: (context) => new RequestClient(context),
    api: {
      checks,
      caveats: skipsSyncs ? ['unsynced-writes'] : [],
      commands: Object.keys(RPCS),
      requests: etcdRequests,
      format: (request) => formatRequest(request as EtcdRequest),
      dump,
      uncompared: [
        'passwords',
        'the values of past revisions that no request reads',
        'watch events',
        "a follower's own lease TTLs, since the leader responds for it",
      ],
    },
  };
}

async function dump(node: NodeLocation): Promise<Contents> {
  const gateway = new Gateway(node);
  const list = async (path: string, body: Body, field: string) =>
    ((await gateway.call(path, body))[field] ?? []) as readonly Body[];
  try {
    // A linearizable read waits until the member has caught up, so the local reads after it are current too.
    const { header, kvs = [] } = await gateway.call('kv/range', ALL_KEYS);
    const revision = Number((header as Body).revision);
    const contents: Record<string, unknown> = { 'store revision': revision };
    for (const { key, ...entry } of kvs as Body[]) contents[`key ${key}`] = entry;
    for (const { ID } of await list('lease/leases', {}, 'leases')) {
      const { grantedTTL, keys = [] } = await gateway.call('lease/timetolive', { ID, keys: true });
      if (!(Number(grantedTTL) >= LONG_TTL)) throw new Error('lease-not-expired');
      contents[`lease ${ID}`] = { grantedTTL, keys: (keys as string[]).map(atob).sort() };
    }
    for (const name of await list('auth/user/list', {}, 'users'))
      contents[`user ${name}`] = await list('auth/user/get', { name }, 'roles');
    for (const role of await list('auth/role/list', {}, 'roles'))
      contents[`role ${role}`] = await list('auth/role/get', { role }, 'perm');
    contents['authentication enabled'] = (await gateway.tokenOf('root')) !== undefined;
    contents['store oldest revision'] = await oldestRevision(gateway, revision);
    return contents;
  } finally {
    gateway.close();
  }
}

/** Finds the oldest revision that is not compacted, by binary search. */
async function oldestRevision(gateway: Gateway, latest: number): Promise<number> {
  let [low, high] = [1, latest];
  while (low < high) {
    const revision = (low + high) >> 1;
    const read = gateway.call('kv/range', { key: 'a', revision, serializable: true, count_only: true });
    const isKept = await read.then(
      () => true,
      (error: Error) => (error.message.includes('compacted') ? false : Promise.reject(error)),
    );
    if (isKept) high = revision;
    else low = revision + 1;
  }
  return low;
}

class RequestClient extends ServerClient {
  private gateway: Gateway | undefined;

  constructor(context: ServerClientContext) {
    super(context, ERRORS);
  }

  async close(): Promise<void> {
    this.gateway?.close();
  }

  protected async perform({ value }: Invocation, attempt: Attempt): Promise<Completion> {
    const { command, body, user } = value as EtcdRequest;
    const { path, reads = false, isVolatile = isLocal(command, body) } = RPCS[command]!;
    attempt.changes = !reads;
    this.gateway ??= new Gateway(this.node);
    try {
      const { header, ...response } = await this.gateway.call(path, body, user);
      const revision = path.startsWith('kv/') && { revision: (header as Body).revision };
      return {
        type: 'ok',
        value: isVolatile ? { _volatile: response } : { ...revision, ...withoutHeaders(response) },
      };
    } catch (error) {
      const { message } = error as Error;
      if (isVolatile && (REJECTION.test(message) || VOLATILE_REJECTION.test(message)))
        return { type: 'ok', value: { _error: message } };
      if (REJECTION.test(message)) return { type: 'ok', value: { error: message } };
      throw error;
    }
  }
}

/** Whether a member serves the request from its own store, which may be stale. */
function isLocal(command: string, { serializable, success = [], failure = [] }: Body): boolean {
  const operations = [success, failure].flat() as readonly { readonly request_range?: Body }[];
  return command === 'Txn' ? operations.every((op) => op.request_range?.serializable) : serializable === true;
}

/** Removes the headers of a transaction's responses. */
function withoutHeaders(response: Body): Body {
  return JSON.parse(JSON.stringify(response, (name, field) => (name === 'header' ? undefined : field)));
}
