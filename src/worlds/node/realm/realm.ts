import { isNativeError } from 'node:util/types';
import vm from 'node:vm';
import { type AtomicsSources, virtualiseAtomics } from './atomics.ts';
import { type GlobalSources, virtualiseGlobals, WHOLE_STACK } from './globals.ts';
import { type Binding, internals, type Untyped } from './internals.ts';
import { libraryScript } from './library.ts';
import { Scripts } from './scripts.ts';
import { compiledModule, virtualiseWebAssembly, type WebAssemblyFiles } from './web-assembly.ts';

/** A V8 context with Node's whole library, in which one simulated process runs. */
export interface Realm {
  readonly context: vm.Context;
  readonly global: Untyped;
  readonly scripts: Scripts;
  /** The `process` of the program. */
  readonly process: Untyped;
  readonly primordials: Untyped;
  /** Objects that Node makes once for each context: `DOMException`, `emitMessage` ... */
  readonly perContext: Untyped;
  /** A module of Node's library in this realm. */
  requireBuiltin(id: string): Untyped;
  /** Binding that the library uses for one part of Node's C++. */
  internalBinding(name: string): Binding;
  /** Runs the microtasks in the realm's own queue. */
  drain(): void;
  /** Evaluates a script inside the realm. */
  evaluate(text: string): Untyped;
  /** Puts the realm's clocks and random numbers into a context that the program made, and runs its microtasks with the realm's. */
  adopt(context: vm.Context): void;
}

/** A realm whose library is still starting, as bindings see it. */
export type YoungRealm = Omit<Realm, keyof Library> & Partial<Library>;

export interface RealmOptions {
  /** Its name in debuggers. */
  readonly name: string;
  /** Main file of the program that will run there. */
  readonly program: string;
  /** Whether it is for a further thread of a process. */
  readonly isThread: boolean;
  readonly atomics: AtomicsSources;
  readonly clocks: Pick<GlobalSources, 'now' | 'random'>;
  /** Files to which its WebAssembly writes. */
  readonly files: WebAssemblyFiles;
  /** Makes `internalBinding(name)`. */
  binding(name: string, realm: YoungRealm): Binding;
  /** Fields of `process` that Node's C++ fills in: argv, env, versions ... */
  readonly process: object;
}

/** Script without effect, after which V8 runs the microtasks of its context (`afterEvaluate`). */
const NOTHING = new vm.Script('0');

/** Makes an ordinary global object, without interceptors, in versions that can: loops that use globals run some 200 times as fast. */
const PLAIN_GLOBAL: unknown = (vm.constants as Untyped)?.DONT_CONTEXTIFY;

/** Modules with which the main thread of a process starts the library, in order, after `internal/bootstrap/realm`. */
const BOOTSTRAP = [
  'internal/bootstrap/node',
  'internal/bootstrap/web/exposed-wildcard',
  'internal/bootstrap/web/exposed-window-or-worker',
  'internal/bootstrap/switches/is_main_thread',
  'internal/bootstrap/switches/does_own_process_state',
] as const;

/** Modules with which other threads start it. */
const THREAD_BOOTSTRAP = [
  ...BOOTSTRAP.slice(0, 3),
  'internal/bootstrap/switches/is_not_main_thread',
  'internal/bootstrap/switches/does_not_own_process_state',
  'internal/main/worker_thread',
] as const;

/** Starts Node's own library in a new context, on the given bindings. */
export function bootRealm(options: RealmOptions): Realm {
  // A queue of its own can be emptied at any moment, and the microtasks of a process that has ended never run.
  const settings = { microtaskMode: 'afterEvaluate', name: options.name } as const;
  const context = vm.createContext((PLAIN_GLOBAL ?? {}) as vm.Context, settings);
  const scripts = new Scripts(context, options.program);
  const evaluate = (text: string): Untyped => vm.runInContext(text, context);
  const adopted = new AdoptedContexts(options);
  const realm: YoungRealm = {
    context,
    global: PLAIN_GLOBAL === undefined ? evaluate('globalThis') : context,
    scripts,
    drain() {
      NOTHING.runInContext(context);
      if (adopted.drain()) NOTHING.runInContext(context);
    },
    evaluate,
    adopt: (other) => adopted.add(other),
  };
  inRealm(evaluate, virtualiseGlobals)({ ...options.clocks, isNativeError, stackTraceLimit: WHOLE_STACK });
  inRealm(evaluate, virtualiseAtomics)(options.atomics);
  inRealm(evaluate, virtualiseWebAssembly)({ compiledModule, files: options.files });
  return Object.assign(realm, startLibrary(realm, scripts, options));
}

/** Evaluates the text of a function inside a realm. Compilers that keep names insert calls of `__name`. */
function inRealm<F>(evaluate: (text: string) => Untyped, f: F): F {
  return evaluate(`(() => { const __name = (f) => f; return ${f}; })()`);
}

/** Contexts that a program has made by `node:vm`, each with a queue of microtasks of its own. */
class AdoptedContexts {
  private readonly options: RealmOptions;
  /** New ones, which may have microtasks even if the program has dropped them. */
  private fresh: vm.Context[] = [];
  private readonly others = new Set<WeakRef<vm.Context>>();

  constructor(options: RealmOptions) {
    this.options = options;
  }

  add(context: vm.Context): void {
    const evaluate = (text: string): Untyped => vm.runInContext(text, context);
    inRealm(
      evaluate,
      virtualiseGlobals,
    )({ ...this.options.clocks, isNativeError, stackTraceLimit: WHOLE_STACK });
    this.fresh.push(context);
  }

  /** Runs their microtasks; false if there are no such contexts. */
  drain(): boolean {
    if (this.fresh.length === 0 && this.others.size === 0) return false;
    for (const other of this.others) {
      const context = other.deref();
      if (context === undefined) this.others.delete(other);
      else NOTHING.runInContext(context);
    }
    for (const context of this.fresh) {
      NOTHING.runInContext(context);
      this.others.add(new WeakRef(context));
    }
    this.fresh = [];
    return true;
  }
}

type Library = Pick<Realm, 'process' | 'primordials' | 'perContext' | 'requireBuiltin' | 'internalBinding'>;

function startLibrary(realm: YoungRealm, scripts: Scripts, options: RealmOptions): Library {
  const { binding, builtins: known, ids, sources } = internals();
  const compile = (id: string) => scripts.ofLibrary(libraryScript(id));
  const run = (id: string, ...args: unknown[]) => compile(id)(...args);
  const perContext: Untyped = {};
  const primordials: Untyped = {};
  Object.assign(realm, { perContext, primordials });
  const { privateSymbols } = binding('util');
  for (const id of perContextIds(ids)) run(id, perContext, primordials, privateSymbols, binding('symbols'));

  const program = Object.assign(
    Object.create(realm.evaluate('(class process {}).prototype')),
    options.process,
  );
  for (const name of ['argv', 'execArgv']) program[name] = realm.global.Array.from(program[name]);
  program[privateSymbols.exit_info_private_symbol] = new Int32Array(3);
  Object.assign(realm, { process: program });

  let loaders: Untyped;
  const builtins = {
    ...known,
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
  run('internal/bootstrap/realm', program, getLinkedBinding, getInternalBinding, primordials);
  const { internalBinding, requireBuiltin } = loaders;
  Object.assign(realm, { requireBuiltin, internalBinding });
  for (const id of options.isThread ? THREAD_BOOTSTRAP : BOOTSTRAP)
    run(id, program, requireBuiltin, internalBinding, primordials);
  if (!options.isThread)
    requireBuiltin('internal/process/pre_execution').prepareMainThreadExecution(false, true);
  return { process: program, primordials, perContext, requireBuiltin, internalBinding };
}

/** Modules that run once in each context. The primordials come first, since the others use them. */
function perContextIds(ids: readonly string[]): string[] {
  const all = ids.filter((id) => id.startsWith('internal/per_context/'));
  return all.sort((a, b) => Number(b.endsWith('primordials')) - Number(a.endsWith('primordials')));
}
