import type { OwnerAsync } from '../bindings/owner.ts';
import { internals, type Untyped } from '../realm/internals.ts';
import type { Realm } from '../realm/realm.ts';

const FRAME = Symbol('frame');
const ASYNC_ID = Symbol('async id');

interface TaggedResource {
  [FRAME]?: unknown;
  [ASYNC_ID]?: number;
}

/**
 * Propagates async context through handles and requests, like Node's `AsyncWrap`: a callback sees the
 * `AsyncLocalStorage` state from when its resource was created.
 */
export class AsyncContext implements OwnerAsync {
  private readonly enter: <T>(callback: () => T) => T | undefined;
  private hooks: Untyped;
  /** The `AsyncContextFrame` module, which keeps all storages in one frame, without hooks. */
  private frames: Untyped;

  constructor(enter: <T>(callback: () => T) => T | undefined) {
    this.enter = enter;
  }

  /** Connects to Node's library. Call it after the library has booted. */
  begin({ requireBuiltin }: Realm): void {
    this.hooks = requireBuiltin('internal/async_hooks');
    const frames = requireBuiltin('internal/async_context_frame');
    if (frames.enabled) this.frames = frames;
  }

  end(): void {
    this.hooks = undefined;
    this.frames = undefined;
  }

  /** Calls `callback` outside the current async context. */
  apart(callback: () => void): void {
    const { frames } = this;
    const previous = frames?.exchange(undefined);
    try {
      callback();
    } finally {
      this.frames?.set(previous);
    }
  }

  captured<T extends object>(resource: T & TaggedResource): T {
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

  as<T>(resource: object & TaggedResource, callback: () => T): T | undefined {
    return this.enter(() => {
      const { hooks, frames } = this;
      const frame = resource[FRAME];
      const previous = frame === undefined ? undefined : frames.exchange(frame);
      hooks.emitBefore(resource[ASYNC_ID] ?? 0, 0, resource);
      try {
        return callback();
      } finally {
        if (this.hooks !== undefined) {
          if (hooks.hasAsyncIdStack()) hooks.emitAfter(resource[ASYNC_ID] ?? 0);
          if (frame !== undefined) frames.set(previous);
        }
      }
    });
  }
}

/** Returns a resource's type as hooks see it, such as `FSREQCALLBACK` or `TCPWRAP`. */
function kindOf(resource: object): string {
  const kind = resource.constructor.name.toUpperCase();
  return `${kind}WRAP` in internals().binding('async_wrap').Providers ? `${kind}WRAP` : kind;
}
