import { types } from 'node:util';
import { type Binding, internals, type Untyped } from '../../realm/internals.ts';
import type { Message, MessagePart, PortEnd } from '../../threads/port-end.ts';
import { adopt } from '../adopt.ts';
import type { Owner } from '../owner.ts';
import { plainCopyOf } from './plain-proxies.ts';

/** Key of the objects that stand for the parts of a message in its copy. */
const MARK = '\0part';

/** Whether a port that should have been in the list of a message is a `TypeError`. Before Node 22 it was. */
const THROWS_TYPE_ERROR = Number.parseInt(process.versions.node, 10) < 22;

/** Ports of one thread, as messages carry them. */
export interface Ports {
  /** End of a port that can be sent; undefined for other objects. */
  endOf(object: object): PortEnd | undefined;
  /** Called once a port has gone to another thread. */
  sent(port: object): void;
  make(end: PortEnd): object;
}

/** Copies messages out of a thread and into one. Native code copies plain data; what it would make in the host's realm is taken apart here. */
export class MessageCopies {
  private readonly owner: Owner;
  private readonly real: Binding;
  private readonly ports: Ports;
  /** Makes an object of Node's library from the name of its class. */
  private create: ((maker: string) => Untyped) | undefined;

  constructor(owner: Owner, real: Binding, ports: Ports) {
    this.owner = owner;
    this.real = real;
    this.ports = ports;
  }

  setCreator(create: (maker: string) => Untyped): void {
    this.create = create;
  }

  /** `transfer`: objects that the thread gives away. Throws a `DataCloneError` for data that can't be copied. */
  write(value: unknown, transfer: readonly unknown[] = []): Message {
    const parts: MessagePart[] = [];
    const taken = new Map<unknown, object>();
    const gone: (() => void)[] = [];
    const marked = (object: Untyped): object | undefined => {
      const part = this.partFor(object, transfer, gone);
      if (part === undefined) return undefined;
      const mark = { [MARK]: parts.push(part) - 1 };
      taken.set(object, mark);
      return mark;
    };
    // Ports that are only in the list arrive in `event.ports`.
    for (const object of transfer) if (isObject(object) && !isMemory(object)) marked(object);
    const data = this.copied(
      mapped(value, (object) => plainCopyOf(object) ?? taken.get(object) ?? marked(object)),
      transfer.filter(isMemory),
    );
    for (const act of gone) act();
    return { data, parts };
  }

  /** Makes the message's data in this thread. Its ports are added to `ports`. `isShared`: other threads get it, too. */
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

  /** Turns a `DOMException` of the host's realm, as native code throws it, into one of the process's. */
  private ownException(error: Untyped): unknown {
    const DOMException = this.owner.realm.perContext?.DOMException;
    if (DOMException === undefined || error?.constructor?.name !== 'DOMException') return error;
    return new DOMException(error.message, error.name);
  }

  private partFor(
    object: Untyped,
    transfer: readonly unknown[],
    gone: (() => void)[],
  ): MessagePart | undefined {
    const symbols = internals().binding('symbols');
    const isGiven = transfer.includes(object);
    const end = this.ports.endOf(object);
    if (end !== undefined) {
      if (!isGiven) throw this.notListed();
      gone.push(() => this.ports.sent(object));
      return { kind: 'port', end };
    }
    const give = object[symbols.messaging_transfer_symbol];
    const clone = object[symbols.messaging_clone_symbol];
    if (isGiven && typeof give === 'function') {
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
    // Its native object comes under this name, by itself.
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

function isMemory(value: unknown): boolean {
  return types.isArrayBuffer(value);
}

/** Whether native code copies an object with its parts. */
function isPlain(object: object): boolean {
  const tag = Object.prototype.toString.call(object);
  return tag === '[object Object]' || tag === '[object Array]';
}

/**
 * Replaces objects in a value by others, where `replace` gives one. Returns the value itself if there are none. `in place`: changes the value,
 * whose objects belong to nothing else.
 */
function mapped(
  value: unknown,
  replace: (object: object) => unknown,
  how: 'copy' | 'in place' = 'copy',
): unknown {
  const seen = new Map<object, unknown>();
  let changes = false;
  const visit = (one: unknown): unknown => {
    if (!isObject(one)) return one;
    if (seen.has(one)) return seen.get(one);
    const other = replace(one);
    if (other !== undefined) {
      changes = true;
      seen.set(one, other);
      return other;
    }
    if (types.isMap(one)) {
      const entries = [...one];
      const copy = how === 'copy' ? new Map() : one;
      seen.set(one, copy);
      if (how !== 'copy') one.clear();
      for (const [key, item] of entries) copy.set(visit(key), visit(item));
      return copy;
    }
    if (types.isSet(one)) {
      const items = [...one];
      const copy = how === 'copy' ? new Set() : one;
      seen.set(one, copy);
      if (how !== 'copy') one.clear();
      for (const item of items) copy.add(visit(item));
      return copy;
    }
    if (types.isProxy(one) || !isPlain(one)) return one;
    const copy: Untyped = how === 'copy' ? (Array.isArray(one) ? new Array(one.length) : {}) : one;
    seen.set(one, copy);
    for (const key of Object.keys(one)) copy[key] = visit((one as Untyped)[key]);
    return copy;
  };
  const all = visit(value);
  return changes ? all : value;
}
