import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Owner } from '../bindings/owner.ts';
import { withOverrides } from '../bindings/pass-through.ts';
import { type Binding, internals, type Untyped } from '../realm/internals.ts';
import type { Evaluation } from './modules.ts';
import { javascriptIn } from './program-typescript.ts';
import { withScope } from './scopes.ts';
import { withSourceUrl } from './source-urls.ts';
import { isTypeScript } from './typescript.ts';

/**
 * The host-defined option that identifies the modules of programs. It replaces Node's default symbol, with which newer
 * Node versions would fill in `import.meta` from the host's loader. All realms use this one symbol, because it is part
 * of the key of V8's compilation cache.
 */
const PROGRAM_MODULE = Symbol('module');

/** `internalBinding('module_wrap')`: V8's ES modules, in the realm of the process. */
export function moduleWrap(owner: Owner, real: Binding): Binding {
  const { realm } = owner;
  const { source_text_module_default_hdo: NODE_DEFAULT } = internals().binding('symbols');
  let importDynamically: Untyped;
  let initializeMeta: Untyped;
  let resolverFor: Untyped;

  class ModuleWrap extends real.ModuleWrap {
    constructor(url: string, context: unknown, ...rest: unknown[]) {
      const args = rest.map((value) =>
        value === NODE_DEFAULT && NODE_DEFAULT !== undefined ? PROGRAM_MODULE : value,
      );
      if (typeof rest[0] === 'string' && isTypeScript(url))
        args[0] = javascriptIn(owner, fileURLToPath(url), rest[0]);
      if (typeof args[0] === 'string' && url.startsWith('file:'))
        args[0] = withSourceUrl(owner.kernel.files.paths, url, withScope(fileURLToPath(url), args[0]));
      super(url, context ?? realm.context, ...args);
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
      importDynamically(referrer === PROGRAM_MODULE ? NODE_DEFAULT : referrer, ...request),
    initializeMeta(module, meta, wrap) {
      if (module !== PROGRAM_MODULE || resolverFor === undefined)
        return initializeMeta(module === PROGRAM_MODULE ? NODE_DEFAULT : module, meta, wrap);
      if (wrap.url.startsWith('file:')) {
        meta.dirname = dirname(fileURLToPath(wrap.url));
        meta.filename = fileURLToPath(wrap.url);
      }
      meta.main = wrap.isMain === true;
      meta.resolve = resolverFor(wrap.url);
      meta.url = wrap.url;
    },
  };

  return withOverrides(real, {
    ModuleWrap,
    setImportModuleDynamicallyCallback(callback: Untyped) {
      importDynamically = callback;
    },
    setInitializeImportMetaObjectCallback(callback: Untyped) {
      initializeMeta = callback;
    },
    setImportMetaResolveInitializer(callback: Untyped) {
      resolverFor = callback;
    },
  });
}

/** Evaluates a module. Returns a promise of the realm, because V8's own promise would settle in the host's microtasks. */
function evaluate(owner: Owner, real: Binding, wrap: Untyped): unknown {
  const { Promise: RealmPromise } = owner.realm.global;
  if (wrap.hasAsyncGraph) {
    let resolvers: Resolvers;
    const done = new RealmPromise((resolve: Resolvers['resolve'], reject: Resolvers['reject']) => {
      resolvers = { resolve, reject };
    });
    owner.modules.watch(new AsyncEvaluation(owner, real, wrap, resolvers!));
    return done;
  }
  try {
    wrap.evaluateSync(wrap.url, '');
    return RealmPromise.resolve();
  } catch (error) {
    return RealmPromise.reject(error);
  }
}

interface Resolvers {
  resolve(): void;
  reject(error: unknown): void;
}

/**
 * The evaluation of a module with top-level await. A wrapper module imports it and then calls `done`. If the module
 * fails, V8 only marks the wrapper as errored, so `settle` checks for that after each event.
 */
class AsyncEvaluation implements Evaluation {
  private readonly real: Binding;
  private readonly wrapper: Untyped;
  private readonly reject: (error: unknown) => void;
  private isDone = false;
  private wasReported = false;

  constructor({ realm }: Owner, real: Binding, wrap: Untyped, { resolve, reject }: Resolvers) {
    this.real = real;
    this.reject = reject;
    const done = () => {
      this.isDone = true;
      resolve();
    };
    const doneModule = new real.ModuleWrap(
      'node:evaluated',
      realm.context,
      ['done'],
      function (this: Untyped) {
        this.setExport('done', done);
      },
    );
    const text = 'import "module"; import { done } from "end"; done();';
    this.wrapper = new real.ModuleWrap('node:evaluation', realm.context, text, 0, 0);
    const { wrapper } = this;
    wrapper.getModuleRequests();
    wrapper.link([wrap, doneModule]);
    (wrapper.instantiateSync ?? wrapper.instantiate).call(wrapper);
    const ignore = () => {};
    wrapper.evaluate(-1, false).then(ignore, ignore);
  }

  settle(): boolean {
    if (this.wrapper.getStatus() !== this.real.kErrored) return this.isDone;
    this.reject(this.wrapper.getError());
    return true;
  }

  /** Some Node versions also report the failure as a rejection of an internal promise, which no program can handle. */
  owns(reason: unknown): boolean {
    if (this.wasReported || this.wrapper.getStatus() !== this.real.kErrored) return false;
    this.wasReported = this.wrapper.getError() === reason;
    return this.wasReported;
  }
}
