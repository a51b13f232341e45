import { types } from 'node:util';

/**
 * Levels of nested lists and maps that a history holds as they are. Code that reads values may recurse once for
 * each level: `JSON.stringify` and the copy from thread to thread do, and the main thread's stack ends at some 3,000. EDN
 * files, which have a level or two around each value, are read to 500.
 */
export const DEEPEST = 400;

/** Levels that are kept at all: to write more, again and again, takes so long that a run seems to hang. */
const MAX_LEVELS = 10_000;

/** A value that no JSON stands for. The message names its place and what it is: `value.rows[3] is a Map`. */
export class NotPlain extends Error {
  override readonly name = 'NotPlain';
}

/** A list or a map that is being written. */
interface Level {
  readonly held: object;
  /** Of a map; a list has its length. */
  readonly names: readonly string[] | undefined;
  readonly size: number;
  next: number;
  /** Whether a part is written already. */
  begun: boolean;
  /** The text written so far, where this value is to be kept as text. */
  readonly before: string | undefined;
}

/**
 * Writes a value of any depth as JSON, from which `JSON.parse` makes the plain one. Throws a `NotPlain` for a part that JSON has not;
 * subclasses may have something stand in its place.
 */
export class PlainText {
  private readonly longest: number;
  private readonly levels: Level[] = [];
  /** Objects that are being written: one that comes again is a part of itself. */
  private readonly open = new Set<object>();
  private text = '';

  constructor(longest: number) {
    this.longest = longest;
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
    const { names, held } = level;
    const i = level.next++;
    const name = names === undefined ? i : names[i]!;
    const part = this.attempt(() => (held as Readonly<Record<string | number, unknown>>)[name]);
    if (names !== undefined && this.isLeftOut(part)) return;
    if (level.begun) this.text += ',';
    level.begun = true;
    if (names !== undefined) this.text += `${JSON.stringify(name)}:`;
    const isHole = names === undefined && part === undefined && !(i in held);
    this.write(isHole ? this.refuse('is a hole in a list') : part);
  }

  private write(value: unknown): void {
    const data = this.attempt(() => this.dataOf(value));
    if (typeof data !== 'object' || data === null) this.text += this.leaf(data);
    else if (this.open.has(data)) this.text += this.leaf(this.refuse(PART_OF_ITSELF));
    else if (this.levels.length === MAX_LEVELS)
      this.text += this.leaf(this.refuse(`is nested more than ${MAX_LEVELS} deep`));
    else this.begin(data);
  }

  /** Whether a map is written without this part. */
  protected isLeftOut(part: unknown): boolean {
    return part === undefined;
  }

  /** The data as which a value is written: a leaf, or an object whose properties are written in turn. */
  protected dataOf(value: unknown): unknown {
    const data = hasToJson(value) ? value.toJSON() : value;
    if (typeof data === 'object' && data !== null && isOpaque(data))
      return this.refuse(`is a ${data.constructor?.name ?? 'object'}, of which JSON keeps nothing`);
    return data;
  }

  private leaf(value: unknown): string {
    switch (typeof value) {
      case 'string':
        if (value.length > this.longest)
          return this.leaf(
            this.refuse(
              `is a text of ${megabytes(value.length)} MB, and ${megabytes(this.longest)} are the most`,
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

  private begin(held: object): void {
    const isList = Array.isArray(held);
    const names = isList ? undefined : Object.keys(held);
    const isTooDeep = this.levels.length === DEEPEST;
    const size = isList ? held.length : names!.length;
    this.levels.push({ held, names, size, next: 0, begun: false, before: isTooDeep ? this.text : undefined });
    this.open.add(held);
    if (isTooDeep) this.text = '';
    this.text += isList ? '[' : '{';
  }

  private end({ held, names, before }: Level): void {
    this.text += names === undefined ? ']' : '}';
    if (before !== undefined) this.text = before + JSON.stringify(this.text);
    this.levels.pop();
    this.open.delete(held);
  }

  /** Code of the value's own may throw anything. */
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

  /** Throws, or gives what stands in place of the part at hand. */
  protected refuse(why: string): unknown {
    const place = this.levels.slice(0, LONGEST_PLACE).map(({ names, next }) => {
      const name = names?.[next - 1];
      return name === undefined
        ? `[${next - 1}]`
        : /^\w+$/.test(name)
          ? `.${name}`
          : `[${JSON.stringify(name)}]`;
    });
    const rest = this.levels.length > LONGEST_PLACE ? '...' : '';
    throw new NotPlain(`value${place.join('')}${rest} ${why}`);
  }
}

/** Why a cycle is refused. */
export const PART_OF_ITSELF = 'is a part of itself';

/** Steps from the whole value to the part that is refused, as far as an error names them. */
const LONGEST_PLACE = 10;

export function hasToJson(value: unknown): value is { toJSON(): unknown } {
  return typeof value === 'object' && value !== null && typeof Reflect.get(value, 'toJSON') === 'function';
}

/** Whether what it holds is not in its properties, the only thing that JSON knows. */
function isOpaque(held: object): boolean {
  if (held instanceof Map || held instanceof Set || held instanceof Error) return true;
  return (
    !Array.isArray(held) && !isRecord(held) && !ArrayBuffer.isView(held) && Object.keys(held).length === 0
  );
}

export function isRecord(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function megabytes(characters: number): number {
  return Math.round(characters / 1e6);
}
