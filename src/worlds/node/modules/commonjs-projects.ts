// Some TypeScript of a CommonJS package runs as an ES module: a test file and its imports, or a project that leaves the format to a bundler.
// Such code relies on two features that ES modules lack, which this module provides.

import { isInModulePackage } from './module-format.ts';
import { hasTsconfig } from './tsconfig.ts';

/** Matches a line that only an ES module has. */
export const MODULE_SYNTAX = /^[^\S\r\n]*(import\b(?!\s*\()|export\b)/m;

/** In parts, because the build rewrites this expression wherever it occurs. */
const OWN_URL = ['import', 'meta', 'url'].join('.');

/** The variables of a CommonJS module, each with its definition in an ES module. */
const VARIABLES = {
  __filename: `import { fileURLToPath as __file } from 'node:url'; const __filename = __file(${OWN_URL});`,
  __dirname: `import { fileURLToPath as __dir } from 'node:url'; const __dirname = __dir(new URL('.', ${OWN_URL})).slice(0, -1);`,
  require: `import { createRequire as __create } from 'node:module'; const require = __create(${OWN_URL});`,
};

/** The ways in which TypeScript and SWC test whether a type in decorator metadata exists at run time. */
const METADATA_GUARD = /\btypeof ([\w$]+)(?= !== "undefined" && \1\b| === "undefined" \? Object : \1\b)/g;

/** The CommonJS variables that a file uses, although it has the syntax of an ES module. */
export function commonJsVariablesOf(file: string, text: string): (keyof typeof VARIABLES)[] {
  const uses = (name: string) =>
    new RegExp(`(?<![\\w$.])${name === 'require' ? 'require[(.]' : `${name}\\b`}`).test(text);
  const defines = (name: string) =>
    new RegExp(`\\b(const|let|var|function|as|typeof) +${name}\\b|[{,]\\s*${name}\\s*[,}]\\s*(=|from)`).test(
      text,
    );
  const names = (Object.keys(VARIABLES) as (keyof typeof VARIABLES)[]).filter(
    (name) => uses(name) && !defines(name),
  );
  return names.length > 0 && isInCommonJsProject(file, text) ? names : [];
}

/** Adapts the compiled `code` of a file. Its lines keep their numbers. */
export function asInCommonJs(file: string, text: string, code: string): string {
  const definitions = commonJsVariablesOf(file, text)
    .map((name) => VARIABLES[name])
    .join(' ');
  const defined = code.replace(/^(#!.*\n)?/, (hashbang) => hashbang + definitions);
  if (!code.includes('"design:') || !isInCommonJsProject(file, text)) return defined;
  // In an import cycle, as between two entities, a class is undefined in CommonJS, but reading it throws in an ES module.
  return defined.replace(METADATA_GUARD, 'typeof (() => { try { return $1; } catch {} })()');
}

function isInCommonJsProject(file: string, text: string): boolean {
  return /\.tsx?$/.test(file) && MODULE_SYNTAX.test(text) && hasTsconfig(file) && !isInModulePackage(file);
}
