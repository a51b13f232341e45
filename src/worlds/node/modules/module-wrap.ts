import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { changed } from '../bindings/lent.ts';
import type { Owner } from '../bindings/owner.ts';
import { type Binding, internals, type Untyped } from '../realm/internals.ts';
import { linksByName } from './link.ts';
import type { Evaluation } from './modules.ts';
import { withScope } from './scopes.ts';
import { javascriptIn } from './source-maps.ts';
import { withSourceUrl } from './source-urls.ts';
import { isTypeScript } from './typescript.ts';

/**
 * The host-defined option that identifies programs' modules. With Node's own symbol, newer versions would fill in
 * `import.meta` from the host's loader. The symbol is part of the key of V8's compilation cache, so using a single one
 * lets all realms share a module's compiled code.
 */
const MARK = Symbol('module');

/** `internalBinding('module_wrap')`: V8's ES modules, in the realm of the process. */
export function moduleWrap(owner: Owner, real: Binding): Binding {
  const { realm } = owner;
  const { source_text_module_default_hdo: ORDINARY } = internals().binding('symbols');
  let importDynamically: Untyped;
  let initializeMeta: Untyped;
  let resolverFor: Untyped;

  class ModuleWrap extends real.ModuleWrap {
    constructor(url: string, context: unknown, ...rest: unknown[]) {
      const marked = rest.map((value) => (value === ORDINARY && ORDINARY !== undefined ? MARK : value));
      if (typeof rest[0] === 'string' && isTypeScript(url))
        marked[0] = javascriptIn(owner, fileURLToPath(url), rest[0]);
      if (typeof marked[0] === 'string' && url.startsWith('file:'))
        marked[0] = withSourceUrl(owner.kernel.files.paths, url, withScope(fileURLToPath(url), marked[0]));
      super(url, context ?? realm.context, ...marked);
    }

    evaluate(): unknown {
      return evaluate(owner, real, this);
    }
  }
  // Copy the methods, because the library cuts the class's prototype chain.
  const {
    constructor: _,
    evaluate: __,
    ...methods
  } = Object.getOwnPropertyDescriptors(real.ModuleWrap.prototype);
  Object.defineProperties(ModuleWrap.prototype, methods);

  owner.modules.hooks = {
    importDynamically: (referrer, ...request) =>
      importDynamically(referrer === MARK ? ORDINARY : referrer, ...request),
    initializeMeta(module, meta, wrap) {
      if (module !== MARK || resolverFor === undefined)
        return initializeMeta(module === MARK ? ORDINARY : module, meta, wrap);
      if (wrap.url.startsWith('file:')) {
        meta.dirname = dirname(fileURLToPath(wrap.url));
        meta.filename = fileURLToPath(wrap.url);
      }
      meta.main = wrap.isMain === true;
      meta.resolve = resolverFor(wrap.url);
      meta.url = wrap.url;
    },
  };

  return changed(real, {
    ModuleWrap,
    setImportModuleDynamicallyCallback(callback: Untyped) {
      importDynamically = callback;
    },
    setInitializeImportMetaObjectCallback(callback: Untyped) {
      initializeMeta = callback;
    },
    /** Called only by newer versions. */
    setImportMetaResolveInitializer(callback: Untyped) {
      resolverFor = callback;
    },
  });
}

/** Evaluates a module. Returns a promise of the realm, since V8's own would settle in the host's microtasks. */
function evaluate(owner: Owner, real: Binding, wrap: Untyped): unknown {
  const { Promise: RealmPromise } = owner.realm.global;
  if (isAsync(wrap)) {
    let settling: Settling;
    const done = new RealmPromise((resolve: Settling['resolve'], reject: Settling['reject']) => {
      settling = { resolve, reject };
    });
    owner.modules.watch(new AsyncEvaluation(owner, real, wrap, settling!));
    return done;
  }
  try {
    wrap.evaluateSync(wrap.url, '');
    return RealmPromise.resolve();
  } catch (error) {
    return RealmPromise.reject(error);
  }
}

/** Whether the module, or one that it imports, has a top-level await. Before Node 20.19.5 and 22.17 only `instantiateSync` answers that. */
function isAsync(wrap: Untyped): boolean {
  return wrap.hasAsyncGraph ?? wrap.isGraphAsync?.() ?? wrap.instantiateSync();
}

interface Settling {
  resolve(): void;
  reject(error: unknown): void;
}

/**
 * The evaluation of a module with top-level await. A wrapper module imports it and then calls `done`. If the module
 * fails, V8 only marks the wrapper as errored, so `settle` checks for that after each event.
 */
class AsyncEvaluation implements Evaluation {
  private readonly real: Binding;
  private readonly outer: Untyped;
  private readonly reject: (error: unknown) => void;
  private isDone = false;
  private wasReported = false;

  constructor({ realm }: Owner, real: Binding, wrap: Untyped, { resolve, reject }: Settling) {
    this.real = real;
    this.reject = reject;
    const done = () => {
      this.isDone = true;
      resolve();
    };
    const end = new real.ModuleWrap('node:evaluated', realm.context, ['done'], function (this: Untyped) {
      this.setExport('done', done);
    });
    const text = 'import "module"; import { done } from "end"; done();';
    this.outer = new real.ModuleWrap('node:evaluation', realm.context, text, 0, 0);
    const { outer } = this;
    outer.getModuleRequests();
    if (linksByName()) outer.link(['module', 'end'], [wrap, end]);
    else outer.link([wrap, end]);
    (outer.instantiateSync ?? outer.instantiate).call(outer);
    const ignore = () => {};
    outer.evaluate(-1, false).then(ignore, ignore);
  }

  settle(): boolean {
    if (this.outer.getStatus() !== this.real.kErrored) return this.isDone;
    this.reject(this.outer.getError());
    return true;
  }

  /** Some versions also report the failure as a rejection of an internal promise, which no program can handle. */
  owns(reason: unknown): boolean {
    if (this.wasReported || this.outer.getStatus() !== this.real.kErrored) return false;
    this.wasReported = this.outer.getError() === reason;
    return this.wasReported;
  }
}
