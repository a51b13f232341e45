import type { Socket } from 'node:net';

/** The callbacks by which a dispatcher reports the progress of a request. Their names changed in undici 8. */
export type Handler = Readonly<Record<string, (...args: never[]) => unknown>>;

/** undici's HTTP client, with its connection pools, parser and timeouts. */
export interface Dispatcher {
  dispatch(options: object, handler: Handler): unknown;
}

/** Opens a connection to a server, with undici's socket options and timeout. */
export type Connector = (server: object, done: (error: unknown, socket?: Socket) => void) => unknown;

/** A dispatcher with one connection. */
export interface Client extends Dispatcher {
  on(event: 'drain', listener: () => void): unknown;
  once(event: 'disconnect', listener: () => void): unknown;
  close(): Promise<void>;
}

/** The state behind a `Response`. */
export interface InnerResponse {
  type: 'basic' | 'cors';
  status: number;
  statusText: string;
  urlList: readonly URL[];
  aborted: boolean;
  body: object | null;
  readonly headersList: {
    append(name: string, value: string, isLowerCase: true): void;
    get(name: string, isLowerCase: true): string | null;
  };
}

/** The internals of Node's copy of undici that `realm/fetch-hook.ts` exposes. */
export interface Undici {
  fetch(input: unknown, init?: unknown): Promise<Response>;
  readonly Agent: unknown;
  readonly Client: new (origin: string, options: { readonly connect: Connector }) => Client;
  buildConnector(options: object): Connector;
  getGlobalDispatcher(): Dispatcher;
  getGlobalOrigin(): URL | undefined;
  requestBadPort(request: { readonly urlList: readonly URL[] }): 'allowed' | 'blocked';
  appendFetchMetadata(request: {
    readonly mode: 'cors';
    readonly urlList: readonly URL[];
    readonly headersList: { set(name: string, value: string): void };
  }): void;
  makeResponse(): InnerResponse;
  fromInnerResponse(response: InnerResponse, guard: 'immutable'): Response;
}

export const UNDICI_MAJOR = Number.parseInt(process.versions.undici ?? '', 10);
