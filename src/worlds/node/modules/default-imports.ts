// tsx and similar tools ignore `esModuleInterop`: the default import of a CommonJS module is always the module itself. A project that
// has such a tool may still be built with tsc, and call a namespace import, which that option would break. So the option stays off,
// and only the default imports that would be undefined are added.

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { compilerOptionsOf } from './tsconfig.ts';

/** Matches such a tool in a package.json, as a dependency or in a script. */
const RUNNER =
  /["\s=](tsx|esno|tsup|esbuild(-register)?|vite-node|jiti|bun|@swc(-node)?\/\w+|@babel\/node)("\s*:|[ /])/;

/** Matches the code for an import declaration, and for `import()`. */
const IMPORT = /(\b(?:const|var) ([\w$]+) = |\.then\((?:\(\)|s) => )(require\((?:"[^"\n]*"|'[^'\n]*'|s)\))/g;

const ADD_DEFAULT =
  '((m) => m?.__esModule || m?.default !== undefined ? m : new globalThis.Proxy(globalThis.Object(m), { get: (o, k) => k === "default" ? m : o[k] }))';

/** Adapts the CommonJS `code` that was compiled from `text`. Its lines keep their numbers. */
export function withDefaultImports(file: string, text: string, code: string): string {
  if (compilerOptionsOf(file).esModuleInterop === true || !hasRunner(dirname(file))) return code;
  return code.replace(IMPORT, (statement, start: string, name: string | undefined, call: string) => {
    const usesDefault =
      name === undefined ? /\.default\b|[{,]\s*default\s*:/.test(text) : code.includes(`${name}.default`);
    return usesDefault && !text.includes(statement) ? `${start}${ADD_DEFAULT}(${call})` : statement;
  });
}

/** In a monorepo, the tool may belong to any enclosing package. */
function hasRunner(directory: string): boolean {
  const manifest = join(directory, 'package.json');
  if (existsSync(manifest) && RUNNER.test(readFileSync(manifest, 'utf8'))) return true;
  return directory !== dirname(directory) && hasRunner(dirname(directory));
}
