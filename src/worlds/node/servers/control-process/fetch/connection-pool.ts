import { channel } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { type HttpSocket, type PlainResponse, RESPONSE_WAIT_MS, type SimulationCalls } from '../protocol.ts';
import { type Exchange, isFinal } from './exchange.ts';
import { dispatchOptions, type PlainRequest, requestText } from './plain-request.ts';
import type { Client, Connector, Undici } from './undici.ts';

export type BorrowSocket = SimulationCalls['borrowSocket'];

/** undici's limit for the wait for a response, in ms. */
const HEADERS_TIMEOUT_MS = 300_000;

/** The headers that undici checks, or that change how it uses a connection. */
const CONNECTION_HEADER = /^(connection|keep-alive|transfer-encoding|upgrade|expect)$/i;

/** A subscriber to one of these channels must see every request. */
const CHANNELS = ['request:create', 'request:headers', 'request:error', 'client:sendHeaders'].map((name) =>
  channel(`undici:${name}`),
);

/**
 * Replaces undici's dispatcher for plain requests. undici opens each connection, and the simulation then sends the requests and parses
 * the responses. At anything but a complete and final response, undici takes the connection over, so all errors are its own.
 */
export class ConnectionPool {
  private readonly context: PoolContext;
  private readonly slots = new Map<string, Slot[]>();

  constructor(undici: Undici, borrow: BorrowSocket) {
    this.context = { undici, borrow, connect: undici.buildConnector({}) };
  }

  /** Returns false if the request needs undici's dispatcher. */
  send(request: PlainRequest, url: URL, exchange: Exchange): boolean {
    // undici closes the connection after a DELETE with a body.
    if (request.method === 'DELETE' && request.body !== null) return false;
    if (Object.keys(request.headers).some((name) => CONNECTION_HEADER.test(name))) return false;
    if (url.hostname.startsWith('[') || CHANNELS.some(({ hasSubscribers }) => hasSubscribers)) return false;
    const { origin } = url;
    const slots = this.slots.get(origin) ?? [];
    this.slots.set(origin, slots);
    let slot = slots.find(({ isFree }) => isFree);
    if (slot === undefined) slots.push((slot = new Slot(this.context, url)));
    slot.send({ request, url, exchange });
    return true;
  }
}

interface PoolContext {
  readonly undici: Undici;
  readonly borrow: BorrowSocket;
  readonly connect: Connector;
}

interface Call {
  readonly request: PlainRequest;
  readonly url: URL;
  readonly exchange: Exchange;
}

/** The place of one connection in a pool, like a `Client` in undici's pools. It serves one request at a time, and reconnects as needed. */
class Slot {
  private readonly context: PoolContext;
  private readonly server: URL;
  private isBusy = false;
  /** At most one of these is set: a connection that the simulation uses, or undici's client that has taken it over. */
  private borrowed: { readonly socket: Socket; readonly http: HttpSocket } | null = null;
  private client: Client | null = null;
  /** The call that waits for a response on the borrowed connection. */
  private call: Call | null = null;

  constructor(context: PoolContext, server: URL) {
    this.context = context;
    this.server = server;
  }

  get isFree(): boolean {
    return !this.isBusy && (this.borrowed?.http.isReusable ?? true);
  }

  send(call: Call): void {
    this.isBusy = true;
    if (this.client !== null) this.dispatch(this.client, call);
    else if (this.borrowed === null) this.connect(call);
    else if (call.request.body === null) this.write(call);
    // undici sends a body in a microtask, so an abort just after the call prevents the request.
    else queueMicrotask(() => this.write(call));
  }

  private connect(call: Call): void {
    const { host, hostname, protocol, port } = this.server;
    this.context.connect({ host, hostname, protocol, port }, (error, socket) => {
      if (socket === undefined) {
        this.isBusy = false;
        return call.exchange.onError(error);
      }
      const http = this.context.borrow((socket as Socket & { _handle: object })._handle, (response) => {
        if (this.borrowed?.socket === socket) this.onEvent(response);
      });
      this.borrowed = { socket, http };
      this.write(call);
    });
  }

  private write(call: Call): void {
    const { request, url, exchange } = call;
    this.call = call;
    exchange.onConnect((reason) => {
      if (this.call !== call) return;
      this.close();
      exchange.onError(reason);
    });
    if (this.call === call && !this.borrowed!.http.send(requestText(this.context.undici, request, url)))
      this.dispatch(this.handOver(), call);
  }

  private onEvent(response: PlainResponse | null): void {
    const { call } = this;
    if (call === null) this.close();
    else if (response === null || !isFinal(response)) this.continueWithUndici(call);
    else {
      this.call = null;
      this.isBusy = false;
      if (!this.borrowed!.http.accept()) this.close();
      call.exchange.onResponse(response);
    }
  }

  /** Lets undici read the response to a request that has been sent. It gets a request of its own, whose single write is dropped. */
  private continueWithUndici({ exchange }: Call): void {
    const { socket, http } = this.borrowed!;
    const headersTimeout = HEADERS_TIMEOUT_MS - (http.hasTimedOut ? RESPONSE_WAIT_MS : 0);
    socket.write = () => Reflect.deleteProperty(socket, 'write');
    this.isBusy = !exchange.dispatch(this.handOver(), { path: '/', method: 'GET', headersTimeout });
  }

  private dispatch(client: Client, { request, url, exchange }: Call): void {
    this.isBusy = !exchange.dispatch(client, dispatchOptions(this.context.undici, request, url));
  }

  /** Gives the borrowed connection to a new client, which keeps this slot until the connection ends. */
  private handOver(): Client {
    const { undici, connect } = this.context;
    const unused = [this.release()];
    const client = new undici.Client(this.server.origin, {
      connect(options, done) {
        const socket = unused.pop();
        // undici 7 does not allow a synchronous callback.
        return socket === undefined ? connect(options, done) : queueMicrotask(() => done(null, socket));
      },
    });
    client.on('drain', () => {
      if (this.client === client) this.isBusy = false;
    });
    client.once('disconnect', () => {
      this.client = null;
      this.isBusy = false;
      void client.close();
    });
    return (this.client = client);
  }

  private close(): void {
    this.release().destroy();
    this.isBusy = false;
  }

  private release(): Socket {
    const { socket, http } = this.borrowed!;
    this.borrowed = null;
    this.call = null;
    http.giveBack();
    return socket;
  }
}
