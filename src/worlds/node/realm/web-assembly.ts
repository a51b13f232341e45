import { createHash } from 'node:crypto';
import type { Untyped } from './internals.ts';

/** Minimum size of a module whose compiled code is shared between realms. The HTTP parser of `fetch` is 48 kB. */
const MIN_SHARED_BYTES = 30_000;

const { WebAssembly } = globalThis as Untyped;

/** This thread's compiled modules, keyed by a hash of their bytes. */
const moduleCache = new Map<string, Untyped>();

/** Compiles a module once for all realms of this thread. Returns undefined for a module too small to share. */
export function compiledModule(bytes: ArrayBufferView | ArrayBuffer): unknown {
  const data = ArrayBuffer.isView(bytes)
    ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    : new Uint8Array(bytes);
  if (data.length < MIN_SHARED_BYTES) return undefined;
  const key = createHash('sha256').update(data).digest('hex');
  if (!moduleCache.has(key)) moduleCache.set(key, new WebAssembly.Module(data));
  return structuredClone(moduleCache.get(key));
}

/** The host functions that a realm's WebAssembly support needs. */
export interface WebAssemblySources {
  compiledModule(bytes: unknown): Untyped;
  readonly files: WebAssemblyFiles;
}

/** Hooks for the files that a program's WebAssembly writes. */
export interface WebAssemblyFiles {
  /**
   * Calls `open`. Returns its result and the descriptor that it opened through Node's library, or null for an in-memory
   * file.
   */
  opening(open: () => number): readonly [answer: number, descriptor: number | null];
  /**
   * Syncs one descriptor. With null, syncs all directory entries; with undefined, syncs everything. Returns false on an
   * I/O error.
   */
  sync(descriptor: number | null | undefined): boolean;
}

/**
 * Makes WebAssembly compile synchronously instead of on the host's threads, and performs the syncs that Emscripten's
 * runtime drops. This function's source text is evaluated **inside** a realm, so it cannot refer to this module.
 */
export function virtualiseWebAssembly({ compiledModule, files }: WebAssemblySources): void {
  const { WebAssembly } = globalThis as Untyped;
  if (WebAssembly === undefined) return;
  const EIO = 29;
  /** Wraps the file imports. `opened` maps the module's descriptors to Node's. */
  const wrapFileImports = (imports: object, opened: Map<number, number | null>) => {
    const syncOr = (error: number) => (call: Untyped) => (descriptor: number) => {
      const errno = call(descriptor);
      return errno || files.sync(opened.get(descriptor)) ? errno : error;
    };
    const wrappers: Untyped = {
      __syscall_openat:
        (call: Untyped) =>
        (...args: unknown[]) => {
          const [descriptor, real] = files.opening(() => call(...args));
          opened.set(descriptor, real);
          return descriptor;
        },
      fd_close: (call: Untyped) => (descriptor: number) => {
        opened.delete(descriptor);
        return call(descriptor);
      },
      fd_sync: syncOr(EIO),
      // System calls return errors as negative numbers.
      __syscall_fdatasync: syncOr(-EIO),
    };
    return new Proxy(imports, {
      get(target: Untyped, name) {
        const call = target[name];
        return typeof call === 'function' && Object.hasOwn(wrappers, name) ? wrappers[name](call) : call;
      },
    });
  };
  const RealModule = WebAssembly.Module;
  const Module = new Proxy(RealModule, {
    construct(target, [bytes]) {
      const shared = compiledModule(bytes);
      return shared === undefined ? new target(bytes) : Object.setPrototypeOf(shared, target.prototype);
    },
  });
  const Instance = new Proxy(WebAssembly.Instance, {
    construct(target, [module, imports]) {
      const wrappedImports = { ...imports };
      const opened = new Map<number, number | null>();
      for (const name of ['env', 'wasi_snapshot_preview1'])
        if (wrappedImports[name] !== undefined)
          wrappedImports[name] = wrapFileImports(wrappedImports[name], opened);
      return Reflect.construct(target, [module, imports && wrappedImports], target);
    },
  });
  /** Replaces V8's streaming compiler, which would finish on the real event loop and accept only one realm's `Response` class. */
  const compileStreaming = async (source: unknown) => {
    const response = await source;
    if (!(response instanceof Response)) throw new TypeError('the source of WebAssembly must be a Response');
    const type = response.headers.get('content-type');
    if (type !== 'application/wasm')
      throw new TypeError(`WebAssembly response has unsupported MIME type '${type}'`);
    if (!response.ok) throw new TypeError(`WebAssembly response has status code ${response.status}`);
    return new Module(await response.arrayBuffer());
  };
  RealModule.prototype.constructor = Module;
  Object.assign(WebAssembly, {
    Module,
    Instance,
    compile: async (bytes: unknown) => new Module(bytes),
    compileStreaming,
    async instantiateStreaming(source: unknown, imports: unknown) {
      const module = await compileStreaming(source);
      return { module, instance: new Instance(module, imports) };
    },
    async instantiate(source: unknown, imports: unknown) {
      if (source instanceof Module) return new Instance(source, imports);
      const module = new Module(source);
      return { module, instance: new Instance(module, imports) };
    },
  });
}
