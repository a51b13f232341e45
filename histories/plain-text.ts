import { types } from 'node:util';

/**
 * Maximum nesting depth that a history stores as structured data. `JSON.stringify` and structured cloning recurse once per
 * level, and overflow the main thread's stack at about 3,000. The EDN reader allows 500, since EDN files wrap each value in a
 * level or two.
 */
export const MAX_NESTING_DEPTH = 400;

/** Maximum depth of any value. Serializing deeper values repeatedly is so slow that a run seems to hang. */
const MAX_LEVELS = 10_000;

/** Thrown for a value that JSON cannot represent. The message gives its path and type: `value.rows[3] is a Map`. */
export class NotPlain extends Error {
  override readonly name = 'NotPlain';
}

/** A list or a map that is being written. */
interface Level {
  readonly object: object;
  /** The keys of a map; undefined for a list. */
  readonly names: readonly string[] | undefined;
  readonly size: number;
  next: number;
  /** Whether an element has been written, so that the next element needs a comma. */
  begun: boolean;
  /** The output so far, saved if this value is nested too deeply and is therefore stored as a string. */
  readonly before: string | undefined;
}

/**
 * Serializes a value of any depth as JSON, without recursion. Throws `NotPlain` for a part that JSON cannot represent;
 * subclasses may substitute a placeholder instead.
 */
export class PlainText {
  private readonly maxStringLength: number;
  private readonly levels: Level[] = [];
  /** The objects currently being written, for detecting cycles. */
  private readonly open = new Set<object>();
  private text = '';

  constructor(longest: number) {
    this.maxStringLength = longest;
  }

  of(value: unknown): string {
    this.write(value);
    for (let level = this.levels.at(-1); level !== undefined; level = this.levels.at(-1)) {
      if (level.next < level.size) this.writePart(level);
      else this.end(level);
    }
    return this.text;
  }

  private writePart(level: Level): void {
    const { names, object } = level;
    const i = level.next++;
    const name = names === undefined ? i : names[i]!;
    const part = this.attempt(() => (object as Readonly<Record<string | number, unknown>>)[name]);
    if (names !== undefined && this.isLeftOut(part)) return;
    if (level.begun) this.text += ',';
    level.begun = true;
    if (names !== undefined) this.text += `${JSON.stringify(name)}:`;
    const isHole = names === undefined && part === undefined && !(i in object);
    this.write(isHole ? this.refuse('is a hole in a list') : part);
  }

  private write(value: unknown): void {
    const data = this.attempt(() => this.dataOf(value));
    if (typeof data !== 'object' || data === null) this.text += this.leaf(data);
    else if (this.open.has(data)) this.text += this.leaf(this.refuse(CIRCULAR_REASON));
    else if (this.levels.length === MAX_LEVELS)
      this.text += this.leaf(this.refuse(`is nested more than ${MAX_LEVELS} deep`));
    else this.begin(data);
  }

  /** Whether a property with this value is omitted. */
  protected isLeftOut(part: unknown): boolean {
    return part === undefined;
  }

  /** Returns the data to write for a value: a primitive, or an object whose properties are written in turn. */
  protected dataOf(value: unknown): unknown {
    const data = hasToJson(value) ? value.toJSON() : value;
    if (typeof data === 'object' && data !== null && isOpaque(data))
      return this.refuse(`is a ${data.constructor?.name ?? 'object'}, of which JSON keeps nothing`);
    return data;
  }

  private leaf(value: unknown): string {
    switch (typeof value) {
      case 'string':
        if (value.length > this.maxStringLength)
          return this.leaf(
            this.refuse(
              `is a text of ${megabytes(value.length)} MB, and ${megabytes(this.maxStringLength)} are the most`,
            ),
          );
        return JSON.stringify(value);
      case 'number':
        return Number.isFinite(value) ? JSON.stringify(value) : `"${value}"`;
      case 'bigint':
        return Number.isSafeInteger(Number(value)) ? String(value) : `"${value}"`;
      case 'function':
      case 'symbol':
        return this.leaf(this.refuse(`is a ${typeof value}`));
      default:
        return JSON.stringify(value ?? null);
    }
  }

  private begin(object: object): void {
    const isList = Array.isArray(object);
    const names = isList ? undefined : Object.keys(object);
    const isTooDeep = this.levels.length === MAX_NESTING_DEPTH;
    const size = isList ? object.length : names!.length;
    this.levels.push({
      object,
      names,
      size,
      next: 0,
      begun: false,
      before: isTooDeep ? this.text : undefined,
    });
    this.open.add(object);
    if (isTooDeep) this.text = '';
    this.text += isList ? '[' : '{';
  }

  private end({ object, names, before }: Level): void {
    this.text += names === undefined ? ']' : '}';
    if (before !== undefined) this.text = before + JSON.stringify(this.text);
    this.levels.pop();
    this.open.delete(object);
  }

  /** Guards a getter or `toJSON` of the user's value, which may throw anything. */
  private attempt(read: () => unknown): unknown {
    try {
      return read();
    } catch (error) {
      if (error instanceof NotPlain) throw error;
      const [why] =
        types.isNativeError(error) || error instanceof Error
          ? String(error.message).split('\n')
          : ['it throws what is no error'];
      return this.refuse(`can't be read: ${why}`);
    }
  }

  /** Throws for the current part. Subclasses may return a placeholder instead. */
  protected refuse(why: string): unknown {
    const path = this.levels.slice(0, MAX_PATH_LENGTH).map(({ names, next }) => {
      const name = names?.[next - 1];
      return name === undefined
        ? `[${next - 1}]`
        : /^\w+$/.test(name)
          ? `.${name}`
          : `[${JSON.stringify(name)}]`;
    });
    const rest = this.levels.length > MAX_PATH_LENGTH ? '...' : '';
    throw new NotPlain(`value${path.join('')}${rest} ${why}`);
  }
}

/** The reason given for a cycle. */
export const CIRCULAR_REASON = 'is a part of itself';

/** Maximum number of path segments in an error message. */
const MAX_PATH_LENGTH = 10;

export function hasToJson(value: unknown): value is { toJSON(): unknown } {
  return typeof value === 'object' && value !== null && typeof Reflect.get(value, 'toJSON') === 'function';
}

/** Whether an object keeps its contents outside its properties, where JSON cannot see them. */
function isOpaque(object: object): boolean {
  if (object instanceof Map || object instanceof Set || object instanceof Error) return true;
  return (
    !Array.isArray(object) &&
    !isRecord(object) &&
    !ArrayBuffer.isView(object) &&
    Object.keys(object).length === 0
  );
}

export function isRecord(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function megabytes(characters: number): number {
  return Math.round(characters / 1e6);
}
