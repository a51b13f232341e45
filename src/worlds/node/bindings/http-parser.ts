import { whenNoneRuns } from '../process/current-process.ts';
import type { Binding, Untyped } from '../realm/internals.ts';
import type { Handle, Owner } from './owner.ts';
import { withOverrides } from './pass-through.ts';

/**
 * `internalBinding('http_parser')`: the real parser. `ConnectionsList`, which servers use to time out slow requests,
 * would read the host's clock, so it is reimplemented in virtual time.
 */
export function httpParser(owner: Owner, real: Binding): Binding {
  const { HTTPParser: Native } = real;
  const { kOnMessageBegin, kOnHeaders, kOnHeadersComplete, kOnMessageComplete } = Native;
  const { clock, handles, realm } = owner;
  /** Copies a native array into the realm, so that it compares equal to the program's arrays. */
  const toRealm = (value: unknown) => (Array.isArray(value) ? realm.global.Array.from(value) : value);
  /** Returns the current time in ms, but never 0, which means that no message is in progress. */
  const now = () => clock.loopTime() || 1;

  class ConnectionsList {
    readonly parsers = new Set<HTTPParser>();

    all(): HTTPParser[] {
      return [...this.parsers];
    }

    idle(): HTTPParser[] {
      return this.all().filter(({ since }) => since === 0);
    }

    active(): HTTPParser[] {
      return this.all().filter(({ since }) => since !== 0);
    }

    /** Removes and returns the parsers that exceeded the timeout for headers or for the whole request, both in ms. */
    expired(headers: number, request: number): HTTPParser[] {
      const timedOut = this.active().filter(({ since, hasHeaders }) => {
        const elapsed = now() - since;
        return (headers > 0 && !hasHeaders && elapsed > headers) || (request > 0 && elapsed > request);
      });
      for (const parser of timedOut) this.parsers.delete(parser);
      return timedOut;
    }
  }

  class HTTPParser extends Native implements Handle {
    readonly keepsAlive = false;
    /** Start time of the current message in ms, or 0 if there is none. */
    since = 0;
    hasHeaders = false;
    private list: ConnectionsList | undefined;

    constructor() {
      super();
      handles.add(this);
      const callbacks = new Map<number, Untyped>();
      const intercept = (hook: number, onEvent: () => void = () => {}) =>
        Object.defineProperty(this, hook, {
          configurable: true,
          get:
            () =>
            (...args: unknown[]) => {
              onEvent();
              return callbacks.get(hook)?.apply(this, args.map(toRealm));
            },
          set: (callback) => void callbacks.set(hook, callback),
        });
      intercept(kOnMessageBegin, () => {
        this.since = now();
        this.hasHeaders = false;
      });
      intercept(kOnHeaders);
      intercept(kOnHeadersComplete, () => {
        this.hasHeaders = true;
      });
      intercept(kOnMessageComplete, () => {
        this.since = 0;
      });
    }

    initialize(
      type: number,
      resource: object,
      maxHeaderSize = 0,
      lenient = 0,
      list?: ConnectionsList,
    ): unknown {
      this.list = list;
      list?.parsers.add(this);
      this.since = list ? now() : 0;
      this.hasHeaders = false;
      return super.initialize(type, resource, maxHeaderSize, lenient);
    }

    remove(): void {
      this.list?.parsers.delete(this);
    }

    free(): unknown {
      this.remove();
      return super.free();
    }

    close(): unknown {
      this.remove();
      handles.delete(this);
      return super.close();
    }

    duration(): number {
      return this.since === 0 ? 0 : now() - this.since;
    }

    /** Closes the native parser, which would otherwise keep the whole realm in memory. */
    abandon(): void {
      whenNoneRuns(() => Native.prototype.close.call(this));
    }
  }

  const lists = Object.fromEntries(
    ['methods', 'allMethods'].filter((name) => name in real).map((name) => [name, toRealm(real[name])]),
  );
  return withOverrides(real, { HTTPParser, ConnectionsList, ...lists });
}
