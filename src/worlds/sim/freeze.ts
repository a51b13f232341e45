/** Levels of a message that are frozen by recursion. Deeper ones are put off, so that the stack always suffices. */
const DEEPEST = 400;

const PLAIN = Object.prototype;

/**
 * Freezes a message with all that it holds, so that neither end can change what the other has. Stops at parts that are
 * frozen already: log entries, for one, are sent many times. Byte arrays can't be frozen and are left alone. Throws a `TypeError`
 * for a Map, a Set and the like, through which two nodes would share their memory.
 */
export function freezeMessage(message: unknown): void {
  if (typeof message !== 'object' && typeof message !== 'function') return;
  const deeper: unknown[] = [];
  try {
    freeze(message, 0, deeper);
    for (let part = deeper.pop(); part !== undefined; part = deeper.pop()) freeze(part, 0, deeper);
  } catch (error) {
    if (error instanceof SharedError) throw error;
    // A getter threw. It does so again when the message is used.
  }
}

/** Freezes an object with its parts, but puts off those below level `DEEPEST`. */
function freeze(message: unknown, depth: number, deeper: unknown[]): void {
  if (message === null || Object.isFrozen(message)) return;
  if (Object.getPrototypeOf(message) !== PLAIN && isSpecial(message as object)) return;
  if (depth === DEEPEST) {
    deeper.push(message);
    return;
  }
  Object.freeze(message);
  if (Array.isArray(message)) {
    for (let i = 0; i < message.length; i++) {
      const part: unknown = message[i];
      if (typeof part === 'object' || typeof part === 'function') freeze(part, depth + 1, deeper);
      // A list with holes may have any length: what it has is refused where it is recorded.
      else if (part === undefined && !(i in message)) return;
    }
  } else {
    for (const name in message) {
      const part = (message as Record<string, unknown>)[name];
      if (typeof part === 'object' || typeof part === 'function') freeze(part, depth + 1, deeper);
    }
  }
}

/** Whether this is a byte array. Throws for objects that can't be frozen, and that no network could carry. */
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
