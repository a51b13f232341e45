import { ConnectedClient } from '../shared/connected-client.ts';
import { GrpcConnection } from '../shared/grpc.ts';
import type { Message } from '../shared/protobuf.ts';
import type { ServerError } from '../shared/server-client.ts';
import type { ServerClientContext } from '../toolkit.ts';
import { ERRORS, urlOf } from './api.ts';

/** Field numbers are those of etcd's `rpc.proto` and `kv.proto`. */
export const RANGE = 'etcdserverpb.KV/Range';
export const PUT = 'etcdserverpb.KV/Put';

const HTTP2_ERRORS: readonly ServerError[] = [
  { match: /^ERR_HTTP2_/, name: 'connection-reset', definite: false },
];

/** A client of etcd's gRPC interface, which streams need. */
export abstract class EtcdGrpcClient extends ConnectedClient<GrpcConnection> {
  private last: GrpcConnection | undefined;

  constructor(context: ServerClientContext, errors: readonly ServerError[]) {
    super(context, [...errors, ...HTTP2_ERRORS, ...ERRORS]);
  }

  protected async connect(): Promise<GrpcConnection> {
    this.last = await GrpcConnection.open(urlOf(this.node));
    return this.last;
  }

  protected disconnect(connection: GrpcConnection): void {
    connection.close();
  }

  protected override async connected(): Promise<GrpcConnection> {
    // The server may have closed the connection since the last operation.
    if (this.last?.isOpen === false) this.drop();
    return super.connected();
  }

  protected override survives(): boolean {
    return this.last?.isOpen === true;
  }
}

/** The revision in the header of a response. */
export function revisionIn(response: Message): number {
  return response.message(1).integer(3);
}

/** The fields of a request for all keys that begin with a prefix, which must end in a slash. */
export function withPrefix(prefix: string): { readonly 1: string; readonly 2: string } {
  return { 1: prefix, 2: `${prefix.slice(0, -1)}0` };
}
