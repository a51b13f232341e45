import type { Binding, Untyped } from '../realm/internals.ts';
import { adopt } from './adopt.ts';
import { filesOf } from './fs/process-files.ts';
import type { Owner } from './owner.ts';
import { withOverrides } from './pass-through.ts';
import { MEMORY } from './process/process-methods.ts';
import { unsupportedClass, unsupportedFunctions } from './unsupported.ts';

/** `internalBinding('errors')`: reporting of uncaught errors, and formatting of stacks. */
export function errors(owner: Owner, real: Binding): Binding {
  return withOverrides(real, {
    setPrepareStackTraceCallback: (describe: Untyped) => owner.setStackDescriber(describe),
    triggerUncaughtException(error: unknown, isRejection: boolean) {
      owner.fail(error, isRejection);
      if (!owner.alive) owner.exit(1);
    },
    // V8 prints `#<ClassName>` only for objects of the native function's own realm, so build that form here.
    noSideEffectsToString(value: Untyped) {
      const text = real.noSideEffectsToString(value);
      return text === '[object Object]' && value.constructor?.name ? `#<${value.constructor.name}>` : text;
    },
  });
}

/** Handle types. stdout and stderr are reported as files, so that writes to them are synchronous. */
const FILE = 3;
const PIPE = 4;

/** `internalBinding('util')`: reports standard streams as files, and loads built-in modules from the realm. */
export function util(owner: Owner, real: Binding): Binding {
  const { realm } = owner;
  return withOverrides(real, {
    guessHandleType(fd: number) {
      return fd !== 1 && fd !== 2 && filesOf(owner).pipeAt(fd) !== null ? PIPE : FILE;
    },
    sleep() {},
    shouldAbortOnUncaughtToggle: real.shouldAbortOnUncaughtToggle.slice(),
    // The real function would see the simulator's frames, which are in node_modules, and suppress warnings.
    isInsideNodeModules(depth = 10) {
      const { stack } = new realm.global.Error();
      const frames = String(stack)
        .split('\n')
        .slice(1, depth + 1);
      return frames.some((frame) => /[\\/]node_modules[\\/]/.test(frame));
    },
    // Node implements this natively, which would crash in a simulated realm.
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
  return withOverrides(real, { isTTY: () => false, TTY: unsupportedClass(owner, 'a terminal') });
}

/** `internalBinding('serdes')`: makes `v8.deserialize` return objects of the program's realm. */
export function serdes({ realm }: Owner, real: Binding): Binding {
  return withOverrides(real, {
    Deserializer: class extends real.Deserializer {
      readValue(): unknown {
        return adopt(realm, super.readValue());
      }
    },
  });
}

/** `internalBinding('v8')`: constant heap statistics, and no garbage collections. */
export function v8(owner: Owner, real: Binding): Binding {
  const { heapStatisticsBuffer, heapCodeStatisticsBuffer, heapSpaceStatisticsBuffer } = real;
  const constantCopy = (buffer: Float64Array) => buffer.slice().fill(MEMORY.used);
  return withOverrides(real, {
    heapStatisticsBuffer: constantCopy(heapStatisticsBuffer),
    heapCodeStatisticsBuffer: constantCopy(heapCodeStatisticsBuffer),
    heapSpaceStatisticsBuffer: constantCopy(heapSpaceStatisticsBuffer),
    updateHeapStatisticsBuffer() {},
    updateHeapCodeStatisticsBuffer() {},
    updateHeapSpaceStatisticsBuffer() {},
    getCppHeapStatistics: () =>
      adopt(owner.realm, {
        committed_size_bytes: MEMORY.used,
        resident_size_bytes: MEMORY.used,
        used_size_bytes: MEMORY.used,
        space_statistics: [],
        type_names: [],
      }),
    getHashSeed: () => 0n,
    GCProfiler: class {
      private startTime = 0;

      start(): void {
        this.startTime = Math.floor(owner.clock.wall());
      }

      stop(): string {
        const endTime = Math.floor(owner.clock.wall());
        return JSON.stringify({ version: 1, startTime: this.startTime, statistics: [], endTime });
      }
    },
    ...unsupportedFunctions(owner, {
      startCpuProfile: 'a profiler',
      stopCpuProfile: 'a profiler',
      startHeapProfile: 'a profiler',
      stopHeapProfile: 'a profiler',
    }),
  });
}

/**
 * `internalBinding('diagnostics_channel')`: native code publishes nothing. The real binding has one table of channels per thread, which
 * the processes of many runs would fill.
 */
export function diagnosticsChannel(_: Owner, real: Binding): Binding {
  return withOverrides(real, {
    subscribers: new Uint32Array(1),
    getOrCreateChannelIndex: () => 0,
    linkNativeChannel() {},
    notifyChannelActive() {},
    notifyChannelInactive() {},
  });
}
