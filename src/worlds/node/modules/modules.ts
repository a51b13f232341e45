import type { FileSystem } from '../files/file-system.ts';
import { internals, type Untyped } from '../realm/internals.ts';
import type { Realm } from '../realm/realm.ts';
import { PathMemory } from './known-paths.ts';
import { loadOwnModule } from './own-module.ts';

/** Functions of a realm's loader that V8 calls. Their arguments differ between versions of Node. */
export interface ModuleHooks {
  /** Carries out `import()`. Returns a promise of the realm. */
  importDynamically(referrer: unknown, ...request: unknown[]): unknown;
  /** Fills in `import.meta`. */
  initializeMeta(module: unknown, meta: Untyped, wrap: Untyped): void;
}

/** Evaluation of a module with a top-level await. */
export interface Evaluation {
  /** Settles its promise if the evaluation is over; false if it is still under way. */
  settle(): boolean;
  /** Whether a rejection that V8 reports as unhandled is this evaluation's failure. */
  owns(reason: unknown): boolean;
}

/** Modules of one process: files of the user's project and its packages, which Node's own loaders find and run. */
export class Modules {
  private readonly realm: () => Realm;
  private readonly disk: FileSystem;
  /** Set once the realm's library has started. */
  hooks: ModuleHooks | null = null;
  private underWay: Evaluation[] = [];

  constructor(realm: () => Realm, disk: FileSystem) {
    this.realm = realm;
    this.disk = disk;
  }

  /** Whether a top-level await of the main file is still pending. */
  isUnfinished = false;

  /** Runs the main file as `node FILE` does. `onLoaded` is called once it has run to its end. */
  runMain(file: string, onLoaded: () => void): void {
    const { requireBuiltin } = this.realm();
    const { Module } = requireBuiltin('internal/modules/cjs/loader');
    const memory = new PathMemory(this.disk, Module._pathCache, file);
    memory.recall();
    const learn = () => {
      memory.learn();
      onLoaded();
    };
    this.follow(() => Module.runMain(file), learn);
  }

  /** Begins the main program, and calls `onLoaded` once it has run to its end, perhaps after a top-level await. */
  follow(begin: () => void, onLoaded: () => void): void {
    const { requireBuiltin, global, evaluate } = this.realm();
    // A promise of the host would settle in the host's microtasks. Evaluated before the program begins, whose microtasks would run with it.
    const whenDone = evaluate('((done, call) => void done.then(() => call()))');
    begin();
    const loaded = () => {
      this.isUnfinished = false;
      onLoaded();
      return true;
    };
    const { entry_point_promise_private_symbol: PROMISE } = internals().binding('util').privateSymbols;
    // Older versions remove this listener when the main file is done.
    const { handleProcessExit } = requireBuiltin('internal/modules/run_main');
    const { process } = global;
    const isListening = () => process.listeners('exit').includes(handleProcessExit);
    this.isUnfinished = true;
    if (PROMISE !== undefined && global[PROMISE] !== undefined) whenDone(global[PROMISE], loaded);
    else if (isListening()) this.watch({ settle: () => !isListening() && loaded(), owns: () => false });
    else loaded();
  }

  /** Adds a module with this name to those that Node has built in. Its exports are made at first use. */
  provide(name: string, make: () => Untyped): void {
    const { requireBuiltin } = this.realm();
    const { BuiltinModule } = requireBuiltin('internal/bootstrap/realm');
    const module = new BuiltinModule(name);
    module.compileForInternalLoader = () => {
      if (!module.loaded) Object.assign(module, { exports: make(), loaded: true });
      return module.exports;
    };
    BuiltinModule.map.set(name, module);
    BuiltinModule.allowRequireByUsers(name);
  }

  /** Loads a module of Momus's own inside the process. Returns its exports. */
  load(file: string): Untyped {
    return loadOwnModule(this.realm(), file);
  }

  /** Calls `settle` of an evaluation after each event until it is over. */
  watch(evaluation: Evaluation): void {
    this.underWay.push(evaluation);
  }

  /** Whether a rejection comes from the evaluation of a module, and not from a promise of the program. */
  ownsRejection(reason: unknown): boolean {
    return this.underWay.some((evaluation) => evaluation.owns(reason));
  }

  /** Settles evaluations that are over; false if there are none. */
  settle(): boolean {
    if (this.underWay.length === 0) return false;
    const before = this.underWay;
    this.underWay = [];
    const open = before.filter((evaluation) => !evaluation.settle());
    this.underWay.push(...open);
    return open.length < before.length;
  }

  close(): void {
    this.hooks = null;
    this.underWay = [];
  }
}
