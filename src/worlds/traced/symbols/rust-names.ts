import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

/** A symbol of the v0 scheme (RFC 2603), or of the legacy scheme, which ends in a hash. */
const RUST_SYMBOL = /^_R[A-Z]|^_ZN.*17h[\da-f]{16}E/;

/** The JavaScript half of gecko-profiler-demangle, which wraps the crate rustc-demangle. */
interface Bindings {
  __wbg_set_wasm(exports: object): void;
  demangle_any(symbol: string): string;
}

/** TypeScript declares this global only for browsers. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { readonly exports: Readonly<Record<string, unknown>> };
};

let bindings: Bindings | undefined;

/** Returns the path of a Rust function without its type arguments, such as `kv::store::Log::write`. Undefined for other symbols. */
export function rustName(symbol: string): string | undefined {
  if (!RUST_SYMBOL.test(symbol)) return undefined;
  bindings ??= load();
  // LLVM appends suffixes such as `.cold` or `.llvm.123` to copies of a function.
  const mangled = symbol.startsWith('_R') ? symbol.split('.')[0]! : symbol.replace(/(17h\w{16}E)\..*/, '$1');
  const name = bindings.demangle_any(mangled);
  // The library returns an invalid symbol without its underscore.
  return mangled.endsWith(name) ? undefined : shorten(name);
}

/** The package's entry point imports its WebAssembly as a module, which needs a bundler. */
function load(): Bindings {
  const require = createRequire(import.meta.url);
  const loaded: Bindings = require('gecko-profiler-demangle/index_bg.js');
  const code = new WebAssembly.Module(readFileSync(require.resolve('gecko-profiler-demangle/index_bg.wasm')));
  const { exports } = new WebAssembly.Instance(code, { './index_bg.js': { ...loaded } });
  loaded.__wbg_set_wasm(exports);
  (exports.__wbindgen_start as () => void)();
  return loaded;
}

/** Reduces `<kv::Log<T> as core::ops::Drop>::drop::{closure#0}` to `kv::Log::drop::{closure}`. */
function shorten(name: string): string {
  // Brackets at the start of a name enclose its type. All other brackets enclose type arguments.
  let [qualifier, path, depth] = ['', '', 0];
  for (const part of name.replaceAll('->', '').split(/([<>])/)) {
    if (part === '<' || part === '>') depth += part === '<' ? 1 : -1;
    else if (depth === 0) path += part;
    else if (depth === 1 && path === '') qualifier += part;
  }
  const [type = '', trait = type] = qualifier.split(' as ');
  // A trait says more than a type parameter, a primitive type or a tuple.
  const owner = /^(?:&|mut |dyn )*(\w+::\S+)/.exec(type)?.[1] ?? trait;
  return `${owner}${path}`
    .replace(/\{+(?:vtable\.)?(closure|shim)[^}]*\}+/g, '{$1}')
    .replace(/(?:::)+/g, '::')
    .replace(/^::|::(?:h[\da-f]{16})?$/g, '');
}
