import type { SourceFunction } from '../compiled-function.ts';
import { demangle } from '../demangle.ts';
import type { Declaration, Declarations, Names } from './declarations.ts';

interface SourceFile {
  readonly functions: Map<string, SourceFunction>;
  /** Stands for all functions of a file that is ignored. */
  readonly ignored: SourceFunction | null;
}

/** Names the functions of one file, and returns one object for all copies of a function. */
export class SourceFunctions {
  private readonly declarations: Declarations;
  private readonly ignores: (file: string) => boolean;
  private readonly files = new Map<string, SourceFile>();

  constructor(declarations: Declarations, ignores: (file: string) => boolean) {
    this.declarations = declarations;
    this.ignores = ignores;
  }

  isIgnored(file: string): boolean {
    return this.fileAt(file).ignored !== null;
  }

  /** `file` replaces that of the declaration. */
  declared(declaration: Declaration, file: string): SourceFunction {
    const { functions, ignored } = this.fileAt(file);
    if (ignored !== null) return ignored;
    const { line } = declaration;
    const names = this.declarations.namesOf(declaration);
    // Demangling is slow, and the symbols of a generic function differ by type, so its first instance names it.
    const key = `${line}${names.scope}::${names.name}`;
    return functions.getOrInsertComputed(key, () => ({ name: qualifiedName(names), file, line }));
  }

  /** Returns a function that only the symbol table names. */
  named(name: string, file: string, line: number): SourceFunction {
    return this.fileAt(file).functions.getOrInsertComputed(`${line}::${name}`, () => ({ name, file, line }));
  }

  private fileAt(file: string): SourceFile {
    return this.files.getOrInsertComputed(file, () => ({
      functions: new Map(),
      ignored: this.ignores(file) ? { name: '', file, line: 0 } : null,
    }));
  }
}

function qualifiedName(names: Names): string {
  if (isImplicit(names)) return '';
  const name = names.scope === '' || names.scope.includes('{impl#') ? fromSymbol(names) : fromScope(names);
  // The body of an `async fn` is a closure in a function that only creates the future.
  return names.name.startsWith('{async_fn#') ? name.replace(/::\{closure\}$/, '') : name;
}

/** Whether the compiler has written a function, such as a default constructor. GCC also marks lambdas and coroutines as artificial. */
function isImplicit({ isArtificial, scope, name }: Names): boolean {
  if (!isArtificial) return name.startsWith('{constructor#');
  return /^$|^~|^operator=$|^__|^_GLOBAL_|^_FUN$/.test(name) || `::${scope}`.endsWith(`::${name}`);
}

function fromScope({ scope, name }: Names): string {
  return (scope === '' ? name : `${scope}::${name}`)
    .replaceAll('{unnamed}::operator()', '{lambda}')
    .replace(/\{(closure|async_fn|async_block|async_closure|coroutine)#\d+\}/g, '{closure}')
    .replace(/\{impl#\d+\}::/g, '');
}

/** Rust numbers its `impl` blocks instead of naming their types, and GCC's `-g1` omits all scopes. */
function fromSymbol(names: Names): string {
  const { name, scope } = names;
  const symbol = names.symbol();
  const demangled = demangle(symbol);
  // A crate may implement its trait for a type of another crate.
  if (demangled === symbol || !demangled.startsWith(scope.replace(/(?<=::).*/, ''))) return fromScope(names);
  // A demangled C++ name ends at the first type argument or operator. GCC calls some constructors `__ct_base `.
  const isComplete = scope !== '' || /^$|^__[cd]t_/.test(name) || `::${demangled}`.endsWith(`::${name}`);
  return isComplete ? demangled : `${demangled}::${name}`;
}
