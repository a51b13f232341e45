import type { FileSystem } from '../files/file-system.ts';
import { internals, type Untyped } from '../realm/internals.ts';
import type { Realm } from '../realm/realm.ts';
import { loadOwnModule } from './own-module.ts';
import { ResolutionCache } from './resolution-cache.ts';

/** Functions of a realm's loader that V8 calls. Their arguments differ between versions of Node. */
export interface ModuleHooks {
  /** Implements `import()`. Returns a promise of the realm. */
  importDynamically(referrer: unknown, ...request: unknown[]): unknown;
  /** Fills in `import.meta`. */
  initializeMeta(module: unknown, meta: Untyped, wrap: Untyped): void;
}

/** Evaluation of a module with a top-level await. */
export interface Evaluation {
  /** Settles the evaluation's promise if it has finished. Returns false if it is still pending. */
  settle(): boolean;
  /** Whether a rejection that V8 reports as unhandled is this evaluation's failure. */
  owns(reason: unknown): boolean;
}

/** The modules of one process: the user's project and its packages, resolved and run by Node's own loaders. */
export class Modules {
  private readonly realm: () => Realm;
  private readonly disk: FileSystem;
  /** Set once the realm's library has started. */
  hooks: ModuleHooks | null = null;
  private pending: Evaluation[] = [];

  constructor(realm: () => Realm, disk: FileSystem) {
    this.realm = realm;
    this.disk = disk;
  }

  /** Whether a top-level await of the main file is still pending. */
  isUnfinished = false;

  /** Runs the main file as `node FILE` does. `onLoaded` is called when it has finished executing. */
  runMain(file: string, onLoaded: () => void): void {
    const { requireBuiltin } = this.realm();
    const { Module } = requireBuiltin('internal/modules/cjs/loader');
    const resolutions = new ResolutionCache(this.disk, Module._pathCache, file);
    resolutions.recall();
    const saveAndNotify = () => {
      resolutions.learn();
      onLoaded();
    };
    this.follow(() => Module.runMain(file), saveAndNotify);
  }

  /** Calls `begin` to start the main program, and `onLoaded` when it has finished, including any top-level await. */
  follow(begin: () => void, onLoaded: () => void): void {
    const { global, evaluate } = this.realm();
    // The callback must belong to the realm, or it would run in the host's microtasks. Evaluate it before the program
    // starts, because evaluating also runs pending microtasks.
    const whenDone = evaluate('((done, call) => void done.then(() => call()))');
    begin();
    const loaded = () => {
      this.isUnfinished = false;
      onLoaded();
    };
    const { entry_point_promise_private_symbol: ENTRY_PROMISE } = internals().binding('util').privateSymbols;
    this.isUnfinished = true;
    if (global[ENTRY_PROMISE] !== undefined) whenDone(global[ENTRY_PROMISE], loaded);
    else loaded();
  }

  /** Registers an additional built-in module. Its exports are created on first use. */
  provide(name: string, createExports: () => Untyped): void {
    const { requireBuiltin } = this.realm();
    const { BuiltinModule } = requireBuiltin('internal/bootstrap/realm');
    const module = new BuiltinModule(name);
    module.compileForInternalLoader = () => {
      if (!module.loaded) Object.assign(module, { exports: createExports(), loaded: true });
      return module.exports;
    };
    BuiltinModule.map.set(name, module);
    BuiltinModule.allowRequireByUsers(name);
  }

  /** Loads one of Momus's own modules inside the process, and returns its exports. */
  load(file: string): Untyped {
    return loadOwnModule(this.realm(), file);
  }

  /** Calls the evaluation's `settle` after each event until it has finished. */
  watch(evaluation: Evaluation): void {
    this.pending.push(evaluation);
  }

  /** Whether a rejection comes from the evaluation of a module, rather than from a promise of the program. */
  ownsRejection(reason: unknown): boolean {
    return this.pending.some((evaluation) => evaluation.owns(reason));
  }

  /** Settles finished evaluations, and returns whether there were any. */
  settle(): boolean {
    if (this.pending.length === 0) return false;
    const evaluations = this.pending;
    this.pending = [];
    const stillPending = evaluations.filter((evaluation) => !evaluation.settle());
    this.pending.push(...stillPending);
    return stillPending.length < evaluations.length;
  }

  close(): void {
    this.hooks = null;
    this.pending = [];
  }
}
