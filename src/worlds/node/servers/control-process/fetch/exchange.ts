import { type BodySource, ResponseBody } from './response-body.ts';
import { type Dispatcher, type Handler, UNDICI_MAJOR } from './undici.ts';

/** The status line and the headers of a response. */
export interface Head {
  readonly status: number;
  readonly statusText: string;
  /** Alternating names and values. */
  readonly rawHeaders: readonly Buffer[] | undefined;
}

/** The first argument of each callback since undici 8. */
interface Controller extends BodySource, Pick<Head, 'rawHeaders'> {
  pause(): void;
}

type Callback = (this: Exchange, ...args: never[]) => unknown;

/** One request on undici's dispatcher. It records the dispatcher's calls, so that undici's own `fetch` can take the response over. */
export class Exchange implements BodySource {
  readonly body: ResponseBody = new ResponseBody(this);
  /** Rejects with the dispatcher's error. */
  readonly head: Promise<Head>;
  resume!: () => void;
  private resolve!: (head: Head) => void;
  private reject!: (error: unknown) => void;
  private hasHead = false;
  private isAborted = false;
  /** Null until the request has a connection. */
  private disconnect: BodySource['abort'] | null = null;
  private calls: (readonly [name: string, args: never[]])[] | null = [];
  private successor: Handler | null = null;

  constructor(dispatcher: Dispatcher, options: object) {
    this.head = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
      const handler = Object.create(FORWARDERS);
      handler.exchange = this;
      dispatcher.dispatch(options, handler);
    });
  }

  abort(reason?: unknown): void {
    this.isAborted = true;
    this.disconnect?.(reason || new DOMException('The operation was aborted.', 'AbortError'));
  }

  /** Stops recording, because the response will not be handed over. */
  keep(): void {
    this.calls = null;
  }

  /** Repeats the dispatcher's calls so far on `handler`, which also receives all further calls. */
  handOver(handler: Handler): void {
    this.successor = handler;
    for (const [name, args] of this.calls!.splice(0)) handler[name]!(...args);
  }

  receive(name: string, args: never[]): unknown {
    if (this.successor !== null) return this.successor[name]!(...args);
    this.calls?.push([name, args]);
    return CALLBACKS[name]!.apply(this, args);
  }

  onConnect(disconnect: BodySource['abort']): void {
    this.disconnect = disconnect;
    if (this.isAborted) this.abort();
  }

  onHeaders(status: number, rawHeaders: Head['rawHeaders'], resume: () => void, statusText: string): void {
    if (status < 200) return;
    this.hasHead = true;
    this.resume = resume;
    this.resolve({ status, statusText, rawHeaders });
  }

  onData(chunk: Buffer): boolean {
    return this.body.push(chunk);
  }

  onComplete(): void {
    this.body.end();
  }

  onError(cause: unknown): void {
    if (this.hasHead) this.body.fail(new TypeError('terminated', { cause }));
    else this.reject(cause);
  }
}

const { onConnect, onHeaders, onData, onComplete, onError } = Exchange.prototype;

const CONTROLLER_CALLBACKS: Readonly<Record<string, Callback>> = {
  onRequestStart(this: Exchange, controller: Controller) {
    this.onConnect((reason) => controller.abort(reason));
  },
  onResponseStart(this: Exchange, controller: Controller, status: number, _: unknown, statusText: string) {
    this.onHeaders(status, controller.rawHeaders, () => controller.resume(), statusText);
  },
  onResponseData(this: Exchange, controller: Controller, chunk: Buffer) {
    if (!this.onData(chunk)) controller.pause();
  },
  onResponseEnd: onComplete,
  onResponseError(this: Exchange, _: Controller, error: unknown) {
    this.onError(error);
  },
};

const CALLBACKS: Readonly<Record<string, Callback>> =
  UNDICI_MAJOR < 8 ? { onConnect, onHeaders, onData, onComplete, onError } : CONTROLLER_CALLBACKS;

/** The prototype of the handlers that the dispatcher sees. */
const FORWARDERS: Handler = Object.fromEntries(
  Object.keys(CALLBACKS).map((name) => [
    name,
    function (this: { readonly exchange: Exchange }, ...args: never[]) {
      return this.exchange.receive(name, args);
    },
  ]),
);
