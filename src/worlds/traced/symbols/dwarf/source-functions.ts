import type { SourceFunction } from '../compiled-function.ts';
import { demangle } from '../demangle.ts';
import type { Declaration } from './declarations.ts';

/** Names the functions of one file, and returns one object for all copies of a function. */
export class SourceFunctions {
  private readonly byFile = new Map<string, Map<string, SourceFunction>>();
  private readonly byDeclaration = new WeakMap<Declaration, SourceFunction>();

  /** `guessFile` is called if the declaration has no file. */
  declared(declaration: Declaration, guessFile: () => string): SourceFunction {
    const known = this.byDeclaration.get(declaration);
    if (known !== undefined) return known;
    const { scope, name, file, line } = declaration;
    const isScoped = scope !== '' && !scope.includes('{impl#');
    // Demangling is slow, and the symbols of a generic function differ by type, so its first instance names it.
    const source = this.intern(file || guessFile(), line, `${scope}::${name}`, () =>
      isImplicit(declaration) ? '' : isScoped ? fromScope(declaration) : fromSymbol(declaration),
    );
    if (file !== '') this.byDeclaration.set(declaration, source);
    return source;
  }

  /** Returns a function that only the symbol table names. */
  named(name: string, file: string, line: number): SourceFunction {
    return this.intern(file, line, `::${name}`, () => name);
  }

  private intern(file: string, line: number, key: string, nameOf: () => string): SourceFunction {
    return this.byFile
      .getOrInsertComputed(file, () => new Map())
      .getOrInsertComputed(`${line}${key}`, () => ({ name: nameOf(), file, line }));
  }
}

/** Whether the compiler has written a C++ function, such as a default constructor. GCC also marks lambdas and coroutines as artificial. */
function isImplicit({ isArtificial, scope, name }: Declaration): boolean {
  return (
    isArtificial &&
    (/^$|^~|^operator=$|^__|^_GLOBAL_|^_FUN$/.test(name) || `::${scope}`.endsWith(`::${name}`))
  );
}

function fromScope({ scope, name }: Declaration): string {
  return (scope === '' ? name : `${scope}::${name}`)
    .replaceAll('{unnamed}::operator()', '{lambda}')
    .replace(/\{(closure|async_fn|async_block|async_closure|coroutine)#\d+\}/g, '{closure}')
    .replace(/\{impl#\d+\}::/g, '');
}

/** Rust numbers its `impl` blocks instead of naming their types, and GCC's `-g1` omits all scopes. */
function fromSymbol(declaration: Declaration): string {
  const symbol = declaration.symbol();
  const demangled = demangle(symbol);
  if (demangled === symbol) return fromScope(declaration);
  const { name } = declaration;
  // A demangled C++ name ends at the first type argument or operator. GCC calls some constructors `__ct_base `.
  const isComplete =
    declaration.scope !== '' || /^$|^__[cd]t_/.test(name) || `::${demangled}`.endsWith(`::${name}`);
  return isComplete ? demangled : `${demangled}::${name}`;
}
