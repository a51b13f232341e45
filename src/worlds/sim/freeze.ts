/** The maximum recursion depth. Deeper parts are deferred to a work list, so that the stack cannot overflow. */
const MAX_DEPTH = 400;

const OBJECT_PROTOTYPE = Object.prototype;

/**
 * Deep-freezes a message, so that sender and receiver cannot affect each other through it. Skips parts that are already frozen, such as log
 * entries that are sent many times. Byte arrays cannot be frozen and are left alone. Throws a `TypeError` for a Map, a Set, a promise or a
 * function, through which two nodes would share memory.
 */
export function freezeMessage(message: unknown): void {
  if (typeof message !== 'object' && typeof message !== 'function') return;
  const deferred: unknown[] = [];
  try {
    freeze(message, 0, deferred);
    for (let part = deferred.pop(); part !== undefined; part = deferred.pop()) freeze(part, 0, deferred);
  } catch (error) {
    if (error instanceof UnsendableError) throw error;
    // A getter threw. It will throw again when the message is used.
  }
}

/** Freezes an object recursively, and defers the parts below `MAX_DEPTH`. */
function freeze(message: unknown, depth: number, deferred: unknown[]): void {
  if (message === null || Object.isFrozen(message)) return;
  if (Object.getPrototypeOf(message) !== OBJECT_PROTOTYPE && isBytesOrThrow(message as object)) return;
  if (depth === MAX_DEPTH) {
    deferred.push(message);
    return;
  }
  Object.freeze(message);
  if (Array.isArray(message)) {
    for (let i = 0; i < message.length; i++) {
      const part: unknown = message[i];
      if (typeof part === 'object' || typeof part === 'function') freeze(part, depth + 1, deferred);
      // Stop at the first hole, since a sparse array may be arbitrarily long. Recording such an array fails later anyway.
      else if (part === undefined && !(i in message)) return;
    }
  } else {
    for (const name in message) {
      const part = (message as Record<string, unknown>)[name];
      if (typeof part === 'object' || typeof part === 'function') freeze(part, depth + 1, deferred);
    }
  }
}

/** Returns true for a byte array. Throws for a function, Map, Set or promise, which can be neither frozen nor serialized. */
function isBytesOrThrow(message: object): boolean {
  if (typeof message === 'function') throw new UnsendableError('a function');
  if (message instanceof Map || message instanceof Set || message instanceof Promise)
    throw new UnsendableError(`a ${message.constructor.name}`);
  return ArrayBuffer.isView(message);
}

/** Thrown for a message that contains mutable state which sender and receiver would share. */
class UnsendableError extends TypeError {
  override readonly name = 'TypeError';

  constructor(what: string) {
    super(`a message holds ${what}, which no wire can carry; send plain JSON data`);
  }
}
