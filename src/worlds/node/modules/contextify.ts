import { changed } from '../bindings/lent.ts';
import type { Owner } from '../bindings/owner.ts';
import { type Binding, internals, type Untyped } from '../realm/internals.ts';
import { memoize } from '../realm/memoize.ts';
import { withScope } from './scopes.ts';
import { javascriptIn } from './source-maps.ts';
import { withSourceUrl } from './source-urls.ts';

/** Parameters of the function into which Node wraps a CommonJS module. */
const PARAMETERS = 'exports, require, module, __filename, __dirname';

const containsModuleSyntax = memoize((text, ...more) =>
  internals()
    .binding('contextify')
    .containsModuleSyntax(text, ...more),
);

/**
 * `internalBinding('contextify')`: compiles CommonJS modules and `node:vm` scripts. The default context is the realm's,
 * since native code would use the host's.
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
      // A parenthesized expression, nearly always a function, uses `eval`. Native code would run the program's
      // microtasks right after it.
      if (timeout === -1 && /^\s*\(/.test(this.code))
        return evaluate(`${this.code}\n//# sourceURL=${this.filename}`);
      return super.runInContext(realm.context, timeout, ...rest);
    }
  }
  Object.defineProperty(ContextifyScript, 'name', { value: 'ContextifyScript' });
  const evaluate = realm.global.eval;

  return changed(real, {
    ContextifyScript,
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
      const found = { __proto__: null, cachedDataRejected: false, canParseAsESM: false };
      const code = withScope(filename, javascriptIn(owner, filename, content));
      const text = withSourceUrl(owner.kernel.files.paths, filename, code);
      try {
        return { ...found, ...realm.scripts!.compile({ text, parameters: PARAMETERS, filename }) };
      } catch (error) {
        const canParseAsESM = real.containsModuleSyntax(text, filename);
        if (!mayBeEsModule || !canParseAsESM) throw error;
        return { ...found, canParseAsESM, function: undefined, sourceMapURL: undefined };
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
      const made = real.makeContext(sandbox, name, origin, strings, wasm, true, ...rest);
      realm.adopt!(made ?? sandbox);
      return made;
    },
  });
}
