import type { Untyped } from './internals.ts';

/** The initial `Error.stackTraceLimit`. It is high because the simulator's frames count towards it. */
export const INITIAL_STACK_LIMIT = 200;

/** Number of stack frames that a program sees unless it changes the limit. */
export const VISIBLE_STACK_DEPTH = 10;

/** Sources of time and random numbers for the globals of a realm. */
export interface GlobalSources {
  /** Returns the wall clock in whole ms since the epoch. */
  now(): number;
  /** Uniform in [0, 1). */
  random(): number;
  isNativeError(value: unknown): boolean;
  readonly stackTraceLimit: number;
}

/**
 * Replaces a realm's clocks, random numbers and weak references with deterministic ones. It runs first, so that Node's
 * library also uses them. This function's source text is evaluated **inside** the realm, so it cannot refer to this
 * module.
 */
export function virtualiseGlobals({ now, random, isNativeError, stackTraceLimit }: GlobalSources): void {
  const define = (owner: object, name: string, value: unknown) =>
    Object.defineProperty(owner, name, { value, writable: true, configurable: true });

  Error.stackTraceLimit = stackTraceLimit;

  // Native code creates its errors in the host's realm. `error instanceof Error` must be true for those errors too.
  const defaultHasInstance = Function.prototype[Symbol.hasInstance];
  for (const kind of [Error, TypeError, RangeError, SyntaxError]) {
    const hasInstance = function (this: unknown, value: unknown): boolean {
      if (defaultHasInstance.call(this as never, value)) return true;
      if (this !== kind || typeof value !== 'object' || value === null || !isNativeError(value)) return false;
      return (
        !defaultHasInstance.call(Error, value) && (kind === Error || (value as Error).name === kind.name)
      );
    };
    Object.defineProperty(kind, Symbol.hasInstance, { configurable: true, value: hasInstance });
  }

  const RealDate = Date;
  const VirtualDate = function (this: unknown, ...parts: unknown[]): unknown {
    if (!new.target) return new RealDate(now()).toString();
    const target = new.target === (VirtualDate as unknown) ? RealDate : new.target;
    return Reflect.construct(RealDate, parts.length === 0 ? [now()] : parts, target as never);
  };
  define(VirtualDate, 'name', 'Date');
  define(VirtualDate, 'length', 7);
  VirtualDate.prototype = RealDate.prototype;
  define(RealDate.prototype, 'constructor', VirtualDate);
  define(VirtualDate, 'parse', RealDate.parse);
  define(VirtualDate, 'UTC', RealDate.UTC);
  define(VirtualDate, 'now', { now: () => now() }.now);
  define(globalThis, 'Date', VirtualDate);
  define(Math, 'random', { random: () => random() }.random);

  // Formatters use the current time when they are called without a date.
  const { prototype } = Intl.DateTimeFormat;
  const format = Object.getOwnPropertyDescriptor(prototype, 'format')!.get!;
  Object.defineProperty(prototype, 'format', {
    configurable: true,
    get(this: Intl.DateTimeFormat) {
      const bound = format.call(this) as (date: unknown) => string;
      return (date?: unknown) => bound(date === undefined ? now() : date);
    },
  });
  const { formatToParts } = prototype;
  define(prototype, 'formatToParts', function (this: Intl.DateTimeFormat, date?: Date) {
    return formatToParts.call(this, date === undefined ? now() : date);
  });
  const { Temporal } = globalThis as Untyped;
  if (Temporal !== undefined) {
    const { Now, Instant } = Temporal;
    const zone = (timeZone?: string) => timeZone ?? Now.timeZoneId();
    const instant = () => Instant.fromEpochMilliseconds(now());
    const zoned = (timeZone?: string) => instant().toZonedDateTimeISO(zone(timeZone));
    define(Now, 'instant', instant);
    define(Now, 'zonedDateTimeISO', zoned);
    define(Now, 'plainDateTimeISO', (timeZone?: string) => zoned(timeZone).toPlainDateTime());
    define(Now, 'plainDateISO', (timeZone?: string) => zoned(timeZone).toPlainDate());
    define(Now, 'plainTimeISO', (timeZone?: string) => zoned(timeZone).toPlainTime());
  }

  // Garbage collection is not deterministic, so finalizers never run and weak references are strong.
  class EternalRegistry {
    register(): void {}
    unregister(): boolean {
      return false;
    }
  }
  define(EternalRegistry, 'name', 'FinalizationRegistry');
  define(globalThis, 'FinalizationRegistry', EternalRegistry);
  class StrongRef {
    readonly #target: unknown;
    constructor(target: unknown) {
      this.#target = target;
    }
    deref(): unknown {
      return this.#target;
    }
  }
  define(StrongRef, 'name', 'WeakRef');
  define(globalThis, 'WeakRef', StrongRef);
}
