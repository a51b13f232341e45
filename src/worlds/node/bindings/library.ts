import type { Binding, Untyped } from '../realm/internals.ts';
import { adopt } from './adopt.ts';
import { filesOf } from './fs/process-files.ts';
import { changed } from './lent.ts';
import type { Owner } from './owner.ts';
import { MEMORY } from './process/process-methods.ts';
import { refusedClass } from './refused.ts';

/** `internalBinding('errors')`: uncaught errors that the library reports, and the text of stacks. */
export function errors(owner: Owner, real: Binding): Binding {
  return changed(real, {
    setPrepareStackTraceCallback: (describe: Untyped) => owner.setStackDescriber(describe),
    triggerUncaughtException(error: unknown, isRejection: boolean) {
      owner.fail(error, isRejection);
      if (!owner.alive) owner.exit(1);
    },
    // V8 knows plain objects only in the realm of this function.
    noSideEffectsToString(value: Untyped) {
      const text = real.noSideEffectsToString(value);
      return text === '[object Object]' && value.constructor?.name ? `#<${value.constructor.name}>` : text;
    },
  });
}

/** Types of descriptors. Standard outputs are files, so that they are written synchronously. Newer versions use numbers. */
const FILE = { name: 'FILE', number: 3 } as const;
const PIPE = { name: 'PIPE', number: 4 } as const;

/** `internalBinding('util')`: outputs that are files, and built-in modules of the realm. */
export function util(owner: Owner, real: Binding): Binding {
  const { realm } = owner;
  const isNamed = typeof real.guessHandleType === 'function' && typeof real.guessHandleType(1) === 'string';
  return changed(real, {
    guessHandleType(fd: number) {
      const { name, number } = fd !== 1 && fd !== 2 && filesOf(owner).pipeAt(fd) !== null ? PIPE : FILE;
      return isNamed ? name : number;
    },
    sleep() {},
    // The real one sees the simulator, which is a package itself, and hides warnings.
    isInsideNodeModules(depth = 10) {
      const { stack } = new realm.global.Error();
      const frames = String(stack)
        .split('\n')
        .slice(1, depth + 1);
      return frames.some((frame) => /[\\/]node_modules[\\/]/.test(frame));
    },
    // Native in newer versions, where it would crash in a simulated realm.
    defineLazyProperties(target: object, id: Untyped, names: readonly string[], enumerable = true) {
      // In some calls `id` maps each name to a whole module.
      const load = (name: string) =>
        typeof id === 'object' ? realm.requireBuiltin!(id[name]) : realm.requireBuiltin!(id)[name];
      for (const name of names) {
        const set = (value: unknown) => {
          Object.defineProperty(target, name, { value, writable: true, enumerable, configurable: true });
          return value;
        };
        Object.defineProperty(target, name, {
          configurable: true,
          enumerable,
          get: () => set(load(name)),
          set,
        });
      }
    },
  });
}

/** `internalBinding('tty_wrap')`: there is no terminal. */
export function terminal(owner: Owner, real: Binding): Binding {
  return changed(real, { isTTY: () => false, TTY: refusedClass(owner, 'a terminal') });
}

/** `internalBinding('serdes')`: `v8.deserialize` gives the realm's own objects. */
export function serdes({ realm }: Owner, real: Binding): Binding {
  return changed(real, {
    Deserializer: class extends real.Deserializer {
      readValue(): unknown {
        return adopt(realm, super.readValue());
      }
    },
  });
}

/** `internalBinding('v8')`: a heap that is always the same. */
export function v8(_: Owner, real: Binding): Binding {
  const { heapStatisticsBuffer, heapCodeStatisticsBuffer, heapSpaceStatisticsBuffer } = real;
  const steady = (buffer: Float64Array) => buffer.slice().fill(MEMORY.used);
  return changed(real, {
    heapStatisticsBuffer: steady(heapStatisticsBuffer),
    heapCodeStatisticsBuffer: steady(heapCodeStatisticsBuffer),
    heapSpaceStatisticsBuffer: steady(heapSpaceStatisticsBuffer),
    updateHeapStatisticsBuffer() {},
    updateHeapCodeStatisticsBuffer() {},
    updateHeapSpaceStatisticsBuffer() {},
  });
}
