import { isNativeError } from 'node:util/types';
import vm from 'node:vm';
import { type AtomicsSources, virtualiseAtomics } from './atomics.ts';
import { type GlobalSources, INITIAL_STACK_LIMIT, virtualiseGlobals } from './globals.ts';
import { type Binding, internals, type Untyped } from './internals.ts';
import { libraryScript } from './library.ts';
import { Scripts } from './scripts.ts';
import { compiledModule, virtualiseWebAssembly, type WebAssemblyFiles } from './web-assembly.ts';

/** A V8 context with Node's whole library, in which one simulated process runs. */
export interface Realm {
  readonly context: vm.Context;
  readonly global: Untyped;
  readonly scripts: Scripts;
  /** The program's `process` object. */
  readonly process: Untyped;
  readonly primordials: Untyped;
  /** Objects that Node creates once per context, such as `DOMException` and `emitMessage`. */
  readonly perContext: Untyped;
  /** Loads a module of Node's library in this realm. */
  requireBuiltin(id: string): Untyped;
  /** Returns the binding that this realm's library uses in place of Node's C++. */
  internalBinding(name: string): Binding;
  /** Runs the microtasks in the realm's own queue. */
  drain(): void;
  /** Evaluates a script inside the realm. */
  evaluate(text: string): Untyped;
  /**
   * Installs the realm's clocks and random numbers in a context that the program created, and drains that context's
   * microtasks with the realm's.
   */
  adopt(context: vm.Context): void;
}

/** A realm whose library is still booting, as bindings see it. */
export type BootingRealm = Omit<Realm, keyof Library> & Partial<Library>;

export interface RealmOptions {
  /** The name shown in debuggers. */
  readonly name: string;
  /** The main file of the program that will run in the realm. */
  readonly program: string;
  /** Whether the realm is for a worker thread. */
  readonly isThread: boolean;
  readonly atomics: AtomicsSources;
  readonly clocks: Pick<GlobalSources, 'now' | 'random'>;
  /** File hooks for its WebAssembly. */
  readonly files: WebAssemblyFiles;
  /** Creates `internalBinding(name)`. */
  binding(name: string, realm: BootingRealm): Binding;
  /** The fields of `process` that Node's C++ fills in, such as argv, env and versions. */
  readonly process: object;
}

/** An empty script. Running it makes V8 drain the context's microtasks (`afterEvaluate`). */
const EMPTY_SCRIPT = new vm.Script('0');

/**
 * Where supported, requests an ordinary global object without interceptors. Loops that use globals then run about 200
 * times as fast.
 */
const PLAIN_GLOBAL: unknown = (vm.constants as Untyped)?.DONT_CONTEXTIFY;

/** The modules that boot the library in a main thread, in order, after `internal/bootstrap/realm`. */
const BOOTSTRAP = [
  'internal/bootstrap/node',
  'internal/bootstrap/web/exposed-wildcard',
  'internal/bootstrap/web/exposed-window-or-worker',
  'internal/bootstrap/switches/is_main_thread',
  'internal/bootstrap/switches/does_own_process_state',
] as const;

/** The modules that boot the library in a worker thread. */
const THREAD_BOOTSTRAP = [
  ...BOOTSTRAP.slice(0, 3),
  'internal/bootstrap/switches/is_not_main_thread',
  'internal/bootstrap/switches/does_not_own_process_state',
  'internal/main/worker_thread',
] as const;

/** Boots Node's own library in a new context, with the given bindings. */
export function bootRealm(options: RealmOptions): Realm {
  // The context gets its own microtask queue, which can be drained at any moment and never runs again after the process has
  // ended.
  const settings = { microtaskMode: 'afterEvaluate', name: options.name } as const;
  const context = vm.createContext((PLAIN_GLOBAL ?? {}) as vm.Context, settings);
  const scripts = new Scripts(context, options.program);
  const evaluate = (text: string): Untyped => vm.runInContext(text, context);
  const adopted = new AdoptedContexts(options);
  const realm: BootingRealm = {
    context,
    global: PLAIN_GLOBAL === undefined ? evaluate('globalThis') : context,
    scripts,
    drain() {
      EMPTY_SCRIPT.runInContext(context);
      if (adopted.drain()) EMPTY_SCRIPT.runInContext(context);
    },
    evaluate,
    adopt: (other) => adopted.add(other),
  };
  inRealm(
    evaluate,
    virtualiseGlobals,
  )({ ...options.clocks, isNativeError, stackTraceLimit: INITIAL_STACK_LIMIT });
  inRealm(evaluate, virtualiseAtomics)(options.atomics);
  inRealm(evaluate, virtualiseWebAssembly)({ compiledModule, files: options.files });
  return Object.assign(realm, startLibrary(realm, scripts, options));
}

/**
 * Evaluates a function's source text inside a realm. `__name` is stubbed because compilers that preserve names insert
 * calls to it.
 */
function inRealm<F>(evaluate: (text: string) => Untyped, f: F): F {
  return evaluate(`(() => { const __name = (f) => f; return ${f}; })()`);
}

/** The contexts that a program has created with `node:vm`, each with its own microtask queue. */
class AdoptedContexts {
  private readonly options: RealmOptions;
  /** New contexts, held strongly because they may have microtasks even if the program has dropped them. */
  private fresh: vm.Context[] = [];
  private readonly weakContexts = new Set<WeakRef<vm.Context>>();

  constructor(options: RealmOptions) {
    this.options = options;
  }

  add(context: vm.Context): void {
    const evaluate = (text: string): Untyped => vm.runInContext(text, context);
    inRealm(
      evaluate,
      virtualiseGlobals,
    )({ ...this.options.clocks, isNativeError, stackTraceLimit: INITIAL_STACK_LIMIT });
    this.fresh.push(context);
  }

  /** Drains the microtasks of all contexts. Returns false if there are no contexts. */
  drain(): boolean {
    if (this.fresh.length === 0 && this.weakContexts.size === 0) return false;
    for (const ref of this.weakContexts) {
      const context = ref.deref();
      if (context === undefined) this.weakContexts.delete(ref);
      else EMPTY_SCRIPT.runInContext(context);
    }
    for (const context of this.fresh) {
      EMPTY_SCRIPT.runInContext(context);
      this.weakContexts.add(new WeakRef(context));
    }
    this.fresh = [];
    return true;
  }
}

type Library = Pick<Realm, 'process' | 'primordials' | 'perContext' | 'requireBuiltin' | 'internalBinding'>;

function startLibrary(realm: BootingRealm, scripts: Scripts, options: RealmOptions): Library {
  const { binding, builtins: realBuiltins, ids, sources } = internals();
  const compile = (id: string) => scripts.ofLibrary(libraryScript(id));
  const run = (id: string, ...args: unknown[]) => compile(id)(...args);
  const perContext: Untyped = {};
  const primordials: Untyped = {};
  Object.assign(realm, { perContext, primordials });
  const { privateSymbols } = binding('util');
  for (const id of perContextIds(ids)) run(id, perContext, primordials, privateSymbols, binding('symbols'));

  const processObject = Object.assign(
    // Not a class, because jest calls this constructor without `new`.
    Object.create(realm.evaluate('(function process() {}).prototype')),
    options.process,
  );
  for (const name of ['argv', 'execArgv']) processObject[name] = realm.global.Array.from(processObject[name]);
  processObject[privateSymbols.exit_info_private_symbol] = new Int32Array(3);
  Object.assign(realm, { process: processObject });

  let loaders: Untyped;
  const builtins = {
    ...realBuiltins,
    natives: sources,
    builtinIds: ids,
    compileFunction: compile,
    setInternalLoaders(internalBinding: unknown, requireBuiltin: unknown) {
      loaders = { internalBinding, requireBuiltin };
    },
    hasCachedBuiltins: () => true,
  };
  const getLinkedBinding = () => {
    throw new Error('no linked bindings');
  };
  const getInternalBinding = (name: string) =>
    name === 'builtins' ? builtins : options.binding(name, realm);
  run('internal/bootstrap/realm', processObject, getLinkedBinding, getInternalBinding, primordials);
  const { internalBinding, requireBuiltin } = loaders;
  Object.assign(realm, { requireBuiltin, internalBinding });
  for (const id of options.isThread ? THREAD_BOOTSTRAP : BOOTSTRAP)
    run(id, processObject, requireBuiltin, internalBinding, primordials);
  if (!options.isThread)
    requireBuiltin('internal/process/pre_execution').prepareMainThreadExecution(false, true);
  return { process: processObject, primordials, perContext, requireBuiltin, internalBinding };
}

/** Lists the modules that run once per context. The primordials come first, since the others use them. */
function perContextIds(ids: readonly string[]): string[] {
  const matching = ids.filter((id) => id.startsWith('internal/per_context/'));
  return matching.sort((a, b) => Number(b.endsWith('primordials')) - Number(a.endsWith('primordials')));
}
