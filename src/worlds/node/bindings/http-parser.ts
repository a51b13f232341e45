import { whenNoneRuns } from '../process/current-process.ts';
import type { Binding, Untyped } from '../realm/internals.ts';
import { changed } from './lent.ts';
import type { Handle, Owner } from './owner.ts';

/**
 * `internalBinding('http_parser')`: the real parser. The list of connections by which servers end slow requests would read the
 * host's clock, so it is replaced by one in virtual time.
 */
export function httpParser(owner: Owner, real: Binding): Binding {
  const { HTTPParser: Native } = real;
  const { kOnMessageBegin, kOnHeaders, kOnHeadersComplete, kOnMessageComplete } = Native;
  const { clock, handles, realm } = owner;
  /** Copies arrays of native code into the realm, so that they compare equal with the program's. */
  const ofRealm = (value: unknown) => (Array.isArray(value) ? realm.global.Array.from(value) : value);
  /** Present time, ms, but never 0, which means that no message is under way. */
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

    /** Removes and returns the parsers whose headers, or whole requests, have taken longer than so many ms. */
    expired(headers: number, request: number): HTTPParser[] {
      const late = this.active().filter(({ since, hasHeaders }) => {
        const took = now() - since;
        return (headers > 0 && !hasHeaders && took > headers) || (request > 0 && took > request);
      });
      for (const parser of late) this.parsers.delete(parser);
      return late;
    }
  }

  class HTTPParser extends Native implements Handle {
    readonly keepsAlive = false;
    /** Beginning of the message under way, ms; 0 if there is none. */
    since = 0;
    hasHeaders = false;
    private list: ConnectionsList | undefined;

    constructor() {
      super();
      handles.add(this);
      const own = new Map<number, Untyped>();
      const before = (hook: number, note: () => void = () => {}) =>
        Object.defineProperty(this, hook, {
          configurable: true,
          get:
            () =>
            (...args: unknown[]) => {
              note();
              return own.get(hook)?.apply(this, args.map(ofRealm));
            },
          set: (callback) => void own.set(hook, callback),
        });
      before(kOnMessageBegin, () => {
        this.since = now();
        this.hasHeaders = false;
      });
      before(kOnHeaders);
      before(kOnHeadersComplete, () => {
        this.hasHeaders = true;
      });
      before(kOnMessageComplete, () => {
        this.since = 0;
      });
    }

    initialize(type: number, resource: object, most = 0, lenient = 0, list?: ConnectionsList): unknown {
      this.list = list;
      list?.parsers.add(this);
      this.since = list ? now() : 0;
      this.hasHeaders = false;
      return super.initialize(type, resource, most, lenient);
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
    ['methods', 'allMethods'].filter((name) => name in real).map((name) => [name, ofRealm(real[name])]),
  );
  return changed(real, { HTTPParser, ConnectionsList, ...lists });
}
