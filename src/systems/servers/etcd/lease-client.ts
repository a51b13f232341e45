import type { GrpcConnection } from '../shared/grpc.ts';
import type { Attempt } from '../shared/server-client.ts';
import {
  type Completion,
  type Invocation,
  type KnownError,
  SECOND,
  type ServerClientContext,
} from '../toolkit.ts';
import { EtcdGrpcClient, PUT, RANGE, revisionIn, withPrefix } from './grpc-client.ts';

const ERRORS: readonly KnownError[] = [
  { match: 'requested lease not found', name: 'lease-over', definite: true },
  { match: 'session is expired', name: 'lease-over', definite: true },
];

const LOCK = 'mutex';

/** Serves the `lease` workload. The number of a lease is its id in etcd. */
export class LeaseClient extends EtcdGrpcClient {
  constructor(context: ServerClientContext) {
    super(context, ERRORS);
  }

  protected async performOn(
    connection: GrpcConnection,
    { f, key, value }: Invocation,
    attempt: Attempt,
  ): Promise<Completion> {
    const id = Number(key);
    attempt.changes = f !== 'exists';
    switch (f) {
      case 'grant': {
        const { ttl } = value as { readonly ttl: number };
        await connection.call('etcdserverpb.Lease/LeaseGrant', { 1: Math.ceil(ttl / SECOND), 2: id });
        attempt.tookEffect = true;
        await connection.call(PUT, { 1: `lease/${id}`, 3: id });
        return { type: 'ok' };
      }
      case 'renew': {
        const response = await connection.call('etcdserverpb.Lease/LeaseKeepAlive', { 1: id });
        return response.integer(3) > 0 ? { type: 'ok' } : { type: 'fail', error: 'lease-over' };
      }
      case 'revoke':
        await connection.call('etcdserverpb.Lease/LeaseRevoke', { 1: id });
        return { type: 'ok' };
      case 'exists':
        return { type: 'ok', value: (await connection.call(RANGE, { 1: `lease/${id}` })).integer(4) > 0 };
      case 'lock':
        return { type: 'ok', value: await this.lock(connection, id) };
      default:
        throw new Error(`etcd does not serve ${f}`);
    }
  }

  /** Waits for the lock at etcd's lock service. Its owner is the lease of the oldest key under its name. */
  private async lock(connection: GrpcConnection, id: number): Promise<object> {
    const revision = revisionIn(await connection.call('v3lockpb.Lock/Lock', { 1: LOCK, 2: id }));
    const keys = (await connection.call(RANGE, { ...withPrefix(`${LOCK}/`), 4: revision })).messages(2);
    const [oldest] = keys.sort((a, b) => a.integer(2) - b.integer(2));
    return { revision, owner: oldest?.integer(6) ?? null };
  }
}
