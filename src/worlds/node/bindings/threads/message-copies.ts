import { types } from 'node:util';
import { type Binding, internals, type Untyped } from '../../realm/internals.ts';
import type { Message, MessagePart, PortEnd } from '../../threads/port-end.ts';
import { adopt } from '../adopt.ts';
import type { Owner } from '../owner.ts';
import { plainCopyOf } from './plain-proxies.ts';

/** The key of a placeholder object. In cloned data, `{ [MARK]: i }` represents `parts[i]` of the message. */
const MARK = '\0part';

/** Before Node 22, a port missing from the transfer list throws a `TypeError` instead of a `DataCloneError`. */
const THROWS_TYPE_ERROR = Number.parseInt(process.versions.node, 10) < 22;

/** The operations on a thread's ports that messages need. */
export interface Ports {
  /** Returns the channel end behind a port, or undefined for other objects. */
  endOf(object: object): PortEnd | undefined;
  /** Called after a port was transferred. */
  sent(port: object): void;
  make(end: PortEnd): object;
}

/**
 * Serializes and deserializes the messages of a thread. Native code clones plain data. Ports and library objects, which
 * it would recreate in the host's realm, are extracted and sent as separate parts.
 */
export class MessageCopies {
  private readonly owner: Owner;
  private readonly real: Binding;
  private readonly ports: Ports;
  /** Creates an object of Node's library, given its class name. */
  private create: ((maker: string) => Untyped) | undefined;

  constructor(owner: Owner, real: Binding, ports: Ports) {
    this.owner = owner;
    this.real = real;
    this.ports = ports;
  }

  setCreator(create: (maker: string) => Untyped): void {
    this.create = create;
  }

  /** Serializes a value. `transfer` is the transfer list. Throws a `DataCloneError` for data that cannot be cloned. */
  write(value: unknown, transfer: readonly unknown[] = []): Message {
    const parts: MessagePart[] = [];
    const taken = new Map<unknown, object>();
    const afterSend: (() => void)[] = [];
    const marked = (object: Untyped): object | undefined => {
      const part = this.partFor(object, transfer, afterSend);
      if (part === undefined) return undefined;
      const mark = { [MARK]: parts.push(part) - 1 };
      taken.set(object, mark);
      return mark;
    };
    // Ports that appear only in the transfer list arrive in `event.ports`.
    for (const object of transfer) if (isObject(object) && !isArrayBuffer(object)) marked(object);
    const data = this.copied(
      mapped(value, (object) => plainCopyOf(object) ?? taken.get(object) ?? marked(object)),
      transfer.filter(isArrayBuffer),
    );
    for (const act of afterSend) act();
    return { data, parts };
  }

  /**
   * Deserializes a message in this thread, and appends its ports to `ports`. `isShared` means that other threads
   * receive it too, so it must be cloned again.
   */
  read({ data, parts }: Message, ports: object[], isShared = false): unknown {
    const own = adopt(this.owner.realm, isShared ? this.copied(data) : data);
    if (parts.length === 0) return own;
    const made = parts.map((part) => this.made(part, ports));
    return mapped(own, (object) => made[(object as Untyped)[MARK]], 'in place');
  }

  private copied(value: unknown, transfer: readonly unknown[] = []): unknown {
    try {
      return this.real.structuredClone(value, { transfer });
    } catch (error) {
      throw this.ownException(error);
    }
  }

  /** Converts a `DOMException` of the host's realm, as native code throws it, to the process's own class. */
  private ownException(error: Untyped): unknown {
    const DOMException = this.owner.realm.perContext?.DOMException;
    if (DOMException === undefined || error?.constructor?.name !== 'DOMException') return error;
    return new DOMException(error.message, error.name);
  }

  private partFor(
    object: Untyped,
    transfer: readonly unknown[],
    afterSend: (() => void)[],
  ): MessagePart | undefined {
    const symbols = internals().binding('symbols');
    const isTransferred = transfer.includes(object);
    const end = this.ports.endOf(object);
    if (end !== undefined) {
      if (!isTransferred) throw this.notListed();
      afterSend.push(() => this.ports.sent(object));
      return { kind: 'port', end };
    }
    const give = object[symbols.messaging_transfer_symbol];
    const clone = object[symbols.messaging_clone_symbol];
    if (isTransferred && typeof give === 'function') {
      const more = object[symbols.messaging_transfer_list_symbol]?.() ?? [];
      return this.objectPart(give.call(object), more);
    }
    if (typeof clone === 'function') return this.objectPart(clone.call(object), []);
    if (typeof give === 'function') throw this.notListed();
    return undefined;
  }

  private objectPart(
    { data, deserializeInfo: maker }: Untyped,
    transfer: readonly unknown[],
  ): MessagePart | undefined {
    if (data === undefined) return undefined;
    // The object's native part, `handle`, is passed by reference.
    const { handle, ...rest } = data;
    const state = this.write(rest, transfer);
    if (handle === undefined) return { kind: 'object', maker, state };
    return {
      kind: 'object',
      maker,
      state: { ...state, parts: [...state.parts, { kind: 'native', object: handle }] },
    };
  }

  private made(part: MessagePart, ports: object[]): unknown {
    if (part.kind === 'native') return part.object;
    if (part.kind === 'port') {
      const port = this.ports.make(part.end);
      ports.push(port);
      return port;
    }
    const object = this.create!(part.maker);
    const { parts } = part.state;
    const state = this.read(part.state, []) as Untyped;
    const native = parts.at(-1);
    if (native?.kind === 'native') state.handle = native.object;
    object[internals().binding('symbols').messaging_deserialize_symbol](state);
    return object;
  }

  private notListed(): Error {
    const { global, perContext } = this.owner.realm;
    const message = 'Object that needs transfer was found in message but not listed in transferList';
    if (!THROWS_TYPE_ERROR) return new perContext.DOMException(message, 'DataCloneError');
    return Object.assign(new global.TypeError(message), {
      code: 'ERR_MISSING_TRANSFERABLE_IN_TRANSFER_LIST',
    });
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

function isArrayBuffer(value: unknown): boolean {
  return types.isArrayBuffer(value);
}

/** Whether an object is a plain object or an array, which native code clones property by property. */
function isPlain(object: object): boolean {
  const tag = Object.prototype.toString.call(object);
  return tag === '[object Object]' || tag === '[object Array]';
}

/**
 * Deeply replaces each object in `value` for which `replace` returns a substitute. Returns `value` itself if nothing
 * was replaced. `in place` mutates `value`, which must not be shared.
 */
function mapped(
  value: unknown,
  replace: (object: object) => unknown,
  how: 'copy' | 'in place' = 'copy',
): unknown {
  const seen = new Map<object, unknown>();
  let changes = false;
  const visit = (current: unknown): unknown => {
    if (!isObject(current)) return current;
    if (seen.has(current)) return seen.get(current);
    const other = replace(current);
    if (other !== undefined) {
      changes = true;
      seen.set(current, other);
      return other;
    }
    if (types.isMap(current)) {
      const entries = [...current];
      const copy = how === 'copy' ? new Map() : current;
      seen.set(current, copy);
      if (how !== 'copy') current.clear();
      for (const [key, item] of entries) copy.set(visit(key), visit(item));
      return copy;
    }
    if (types.isSet(current)) {
      const items = [...current];
      const copy = how === 'copy' ? new Set() : current;
      seen.set(current, copy);
      if (how !== 'copy') current.clear();
      for (const item of items) copy.add(visit(item));
      return copy;
    }
    if (types.isProxy(current) || !isPlain(current)) return current;
    const copy: Untyped =
      how === 'copy' ? (Array.isArray(current) ? new Array(current.length) : {}) : current;
    seen.set(current, copy);
    for (const key of Object.keys(current)) copy[key] = visit((current as Untyped)[key]);
    return copy;
  };
  const all = visit(value);
  return changes ? all : value;
}
