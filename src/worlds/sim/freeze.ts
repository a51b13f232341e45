/** The maximum recursion depth. Deeper parts are deferred to a work list, so that the stack cannot overflow. */
const MAX_DEPTH = 400;

const PLAIN = Object.prototype;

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
    if (error instanceof SharedError) throw error;
    // A getter threw. It will throw again when the message is used.
  }
}

/** Freezes an object recursively, and defers the parts below `MAX_DEPTH`. */
function freeze(message: unknown, depth: number, deferred: unknown[]): void {
  if (message === null || Object.isFrozen(message)) return;
  if (Object.getPrototypeOf(message) !== PLAIN && isSpecial(message as object)) return;
  if (depth === MAX_DEPTH) {
    deferred.push(message);
    return;
  }
  Object.freeze(message);
  if (Array.isArray(message)) {
    for (let i = 0; i < message.length; i++) {
      const part: unknown = message[i];
      if (typeof part === 'object' || typeof part === 'function') freeze(part, depth + 1, deferred);
      // Stop at a hole, since a sparse array may be arbitrarily long. It is rejected when it is recorded.
      else if (part === undefined && !(i in message)) return;
    }
  } else {
    for (const name in message) {
      const part = (message as Record<string, unknown>)[name];
      if (typeof part === 'object' || typeof part === 'function') freeze(part, depth + 1, deferred);
    }
  }
}

/** Whether this is a byte array. Throws for objects that cannot be frozen and that no network could carry. */
function isSpecial(message: object): boolean {
  if (typeof message === 'function') throw new SharedError('a function');
  if (message instanceof Map || message instanceof Set || message instanceof Promise)
    throw new SharedError(`a ${message.constructor.name}`);
  return ArrayBuffer.isView(message);
}

/** Error for a message with an object that both ends would share. */
class SharedError extends TypeError {
  override readonly name = 'TypeError';

  constructor(what: string) {
    super(`a message holds ${what}, which no wire can carry; send plain JSON data`);
  }
}
