import type { Owner } from '../bindings/owner.ts';
import { withOverrides } from '../bindings/pass-through.ts';
import { unsupportedFunctions } from '../bindings/unsupported.ts';
import { type Binding, internals, type Untyped } from '../realm/internals.ts';
import { memoize } from '../realm/memoize.ts';
import { javascriptIn } from './program-typescript.ts';
import { withScope } from './scopes.ts';
import { withSourceUrl } from './source-urls.ts';

/** Parameters of the function into which Node wraps a CommonJS module. */
const PARAMETERS = 'exports, require, module, __filename, __dirname';

const containsModuleSyntax = memoize((text, ...rest) =>
  internals()
    .binding('contextify')
    .containsModuleSyntax(text, ...rest),
);

/**
 * `internalBinding('contextify')`: compiles CommonJS modules and `node:vm` scripts. Scripts without an explicit context
 * run in the realm; native code would run them in the host's context.
 */
export function contextify(owner: Owner, real: Binding): Binding {
  const { realm } = owner;

  class ContextifyScript extends real.ContextifyScript {
    private readonly code: string;
    private readonly filename: string;

    constructor(...args: Untyped[]) {
      const [code, filename, line, column, cachedData, producesData, context, ...rest] = args;
      super(code, filename, line, column, cachedData, producesData, context ?? realm.context, ...rest);
      this.code = code;
      this.filename = filename;
    }

    runInContext(context: unknown, timeout: number, ...rest: unknown[]): unknown {
      if (context !== null) return super.runInContext(context, timeout, ...rest);
      // Use `eval` for a parenthesized expression, which is nearly always a function. The native `runInContext` would run the
      // program's microtasks right after it.
      if (timeout === -1 && /^\s*\(/.test(this.code))
        return evaluate(`${this.code}\n//# sourceURL=${this.filename}`);
      return super.runInContext(realm.context, timeout, ...rest);
    }
  }
  Object.defineProperty(ContextifyScript, 'name', { value: 'ContextifyScript' });
  const evaluate = realm.global.eval;

  return withOverrides(real, {
    ContextifyScript,
    ...unsupportedFunctions(owner, { measureMemory: 'vm.measureMemory' }),
    // The real watchdog would take over Momus's SIGINT.
    startSigintWatchdog: () => true,
    stopSigintWatchdog: () => false,
    watchdogHasPendingSigint: () => false,
    compileFunction(...args: Untyped[]) {
      const [code, filename, line, column, cachedData, producesData, context, ...rest] = args;
      return real.compileFunction(
        ...[code, filename, line, column, cachedData, producesData, context ?? realm.context, ...rest],
      );
    },
    compileFunctionForCJSLoader(
      content: string,
      filename: string,
      _isSingleExecutable: boolean,
      mayBeEsModule: boolean,
    ) {
      const baseResult = { __proto__: null, cachedDataRejected: false, canParseAsESM: false };
      const code = withScope(filename, javascriptIn(owner, filename, content));
      const text = withSourceUrl(owner.kernel.files.paths, filename, code);
      try {
        return { ...baseResult, ...realm.scripts!.compile({ text, parameters: PARAMETERS, filename }) };
      } catch (error) {
        const canParseAsESM = real.containsModuleSyntax(text, filename);
        if (!mayBeEsModule || !canParseAsESM) throw error;
        return { ...baseResult, canParseAsESM, function: undefined, sourceMapURL: undefined };
      }
    },
    containsModuleSyntax: (content: string, filename: string, ...rest: never[]) =>
      containsModuleSyntax(javascriptIn(owner, filename, content), filename as never, ...rest),
    // New contexts share the process's clocks and random numbers.
    makeContext(
      sandbox: unknown,
      name: string,
      origin: unknown,
      strings: boolean,
      wasm: boolean,
      _: unknown,
      ...rest: unknown[]
    ) {
      const context = real.makeContext(sandbox, name, origin, strings, wasm, true, ...rest);
      realm.adopt!(context ?? sandbox);
      return context;
    },
  });
}
