import type { OwnerAsync } from '../bindings/owner.ts';
import { internals, type Untyped } from '../realm/internals.ts';
import type { Realm } from '../realm/realm.ts';

const FRAME = Symbol('frame');
const ASYNC_ID = Symbol('async id');

interface Marked {
  [FRAME]?: unknown;
  [ASYNC_ID]?: number;
}

/** Async context of handles and requests: callbacks see the `AsyncLocalStorage` of the place that made them, as by Node's `AsyncWrap`. */
export class AsyncContext implements OwnerAsync {
  private readonly enter: <T>(act: () => T) => T | undefined;
  private hooks: Untyped;
  /** Module of newer versions, which keep one frame for all storages and need no hooks. */
  private frames: Untyped;

  constructor(enter: <T>(act: () => T) => T | undefined) {
    this.enter = enter;
  }

  /** Connects it to Node's library, once that has started. */
  begin({ requireBuiltin }: Realm): void {
    this.hooks = requireBuiltin('internal/async_hooks');
    try {
      const frames = requireBuiltin('internal/async_context_frame');
      if (frames.isEnabled ?? frames.enabled) this.frames = frames;
    } catch {
      // Older versions have no such module.
    }
  }

  end(): void {
    this.hooks = undefined;
    this.frames = undefined;
  }

  /** Calls `act` outside the present async context. */
  apart(act: () => void): void {
    const { frames } = this;
    const before = frames?.exchange(undefined);
    try {
      act();
    } finally {
      this.frames?.set(before);
    }
  }

  captured<T extends object>(resource: T & Marked): T {
    const { hooks } = this;
    if (hooks === undefined) return resource;
    const frame = this.frames?.current?.();
    if (frame !== undefined) resource[FRAME] = frame;
    if (hooks.initHooksExist()) {
      resource[ASYNC_ID] = hooks.newAsyncId();
      hooks.emitInit(resource[ASYNC_ID], kindOf(resource), hooks.getDefaultTriggerAsyncId(), resource);
    }
    return resource;
  }

  as<T>(resource: object & Marked, act: () => T): T | undefined {
    return this.enter(() => {
      const { hooks, frames } = this;
      const frame = resource[FRAME];
      const before = frame === undefined ? undefined : frames.exchange(frame);
      hooks.emitBefore(resource[ASYNC_ID] ?? 0, 0, resource);
      try {
        return act();
      } finally {
        if (this.hooks !== undefined) {
          if (hooks.hasAsyncIdStack()) hooks.emitAfter(resource[ASYNC_ID] ?? 0);
          if (frame !== undefined) frames.set(before);
        }
      }
    });
  }
}

/** Kind of a resource as hooks see it, such as `FSREQCALLBACK` or `TCPWRAP`. */
function kindOf(resource: object): string {
  const kind = resource.constructor.name.toUpperCase();
  return `${kind}WRAP` in internals().binding('async_wrap').Providers ? `${kind}WRAP` : kind;
}
