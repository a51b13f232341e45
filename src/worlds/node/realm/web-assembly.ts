import { createHash } from 'node:crypto';
import type { Untyped } from './internals.ts';

/** Size from which compiled modules are shared; smaller ones are compiled each time. The HTTP parser of `fetch` has 48 kB. */
const LEAST_BYTES = 30_000;

const { WebAssembly } = globalThis as Untyped;

/** Compiled modules of this thread, by a hash of their bytes. */
const compiled = new Map<string, Untyped>();

/** Compiles a module once for all realms of this thread; undefined for a small one. */
export function compiledModule(bytes: ArrayBufferView | ArrayBuffer): unknown {
  const all = ArrayBuffer.isView(bytes)
    ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    : new Uint8Array(bytes);
  if (all.length < LEAST_BYTES) return undefined;
  const key = createHash('sha256').update(all).digest('hex');
  if (!compiled.has(key)) compiled.set(key, new WebAssembly.Module(all));
  return structuredClone(compiled.get(key));
}

/** The host's side of WebAssembly in a realm. */
export interface WebAssemblySources {
  compiledModule(bytes: unknown): Untyped;
  readonly files: WebAssemblyFiles;
}

/** Files to which the WebAssembly of a program writes. */
export interface WebAssemblyFiles {
  /** Calls `open`. Returns its answer, and the descriptor that it opened through Node's library; null if none, as for a file in memory. */
  opening(open: () => number): readonly [answer: number, descriptor: number | null];
  /** Syncs a descriptor; null: the names of all files; undefined: everything. False if the disk fails. */
  sync(descriptor: number | null | undefined): boolean;
}

/**
 * Compiles WebAssembly synchronously instead of on threads of the host, and carries out its syncs, which Emscripten's runtime
 * drops. The text of this function is evaluated **inside** a realm, so it can't use this module.
 */
export function virtualiseWebAssembly({ compiledModule, files }: WebAssemblySources): void {
  const { WebAssembly } = globalThis as Untyped;
  if (WebAssembly === undefined) return;
  const EIO = 29;
  /** `opened`: descriptors of Node's library, by those of the module. */
  const syncing = (imports: object, opened: Map<number, number | null>) => {
    const syncOr = (error: number) => (call: Untyped) => (descriptor: number) => {
      const failed = call(descriptor);
      return failed || files.sync(opened.get(descriptor)) ? failed : error;
    };
    const around: Untyped = {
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
        return typeof call === 'function' && Object.hasOwn(around, name) ? around[name](call) : call;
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
      const given = { ...imports };
      const opened = new Map<number, number | null>();
      for (const name of ['env', 'wasi_snapshot_preview1'])
        if (given[name] !== undefined) given[name] = syncing(given[name], opened);
      return Reflect.construct(target, [module, imports && given], target);
    },
  });
  /** V8's streaming compiler would finish on the real event loop, and accept the responses of only one realm. */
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
