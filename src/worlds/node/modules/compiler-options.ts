// Derives the options for compiling one file from those of its project.
import type { CompilerOptions } from './tsconfig.ts';

const OLD_TARGET = /^es([356]|201\d|202[01])$/i;

/** The options that change the behaviour of the emitted code. Whether a type may be null decides its decorator metadata. */
const EMIT_OPTIONS = [
  ...['experimentalDecorators', 'emitDecoratorMetadata', 'strict', 'strictNullChecks'],
  ...['verbatimModuleSyntax', 'jsx', 'jsxImportSource'],
];

const COMMONJS_OPTIONS = [
  ...['esModuleInterop', 'alwaysStrict', 'downlevelIteration', 'importsNotUsedAsValues'],
  ...['jsxFactory', 'jsxFragmentFactory'],
];

/** The options with which `tsc` compiles a file to an ES module. */
export function moduleOptions(options: CompilerOptions): CompilerOptions {
  return {
    ...pick(options, EMIT_OPTIONS),
    useDefineForClassFields: definesClassFields(options),
    module: 'esnext',
    target: 'es2022',
  };
}

/** The options with which `tsc` compiles a file to CommonJS. */
export function commonJsOptions(options: CompilerOptions): CompilerOptions {
  const { module, target } = options;
  return {
    // A project that names no module format is run by a tool such as tsx, which makes default imports work.
    ...(module === undefined && { esModuleInterop: true }),
    ...moduleOptions(options),
    ...pick(options, COMMONJS_OPTIONS),
    // Without a package.json at hand, `node16` and its successors emit CommonJS.
    module: keepsDynamicImports(options) ? 'node16' : 'commonjs',
    // Node.js may not support the syntax that a newer target leaves as it is.
    ...(OLD_TARGET.test(String(target)) && { target }),
  };
}

/** Whether `import()` stays as it is in CommonJS. With `"module": "commonjs"`, it becomes a call of `require`. */
export function keepsDynamicImports({ module }: CompilerOptions): boolean {
  return !/^commonjs$/i.test(String(module));
}

/** The default of `useDefineForClassFields` depends on the project's target, which the compilers here override. */
export function definesClassFields({ useDefineForClassFields, target = 'esnext' }: CompilerOptions): boolean {
  return typeof useDefineForClassFields === 'boolean'
    ? useDefineForClassFields
    : !OLD_TARGET.test(String(target));
}

function pick(options: CompilerOptions, names: readonly string[]): CompilerOptions {
  return Object.fromEntries(
    names.flatMap((name) => (options[name] === undefined ? [] : [[name, options[name]]])),
  );
}
