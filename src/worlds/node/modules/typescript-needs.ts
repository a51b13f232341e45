import { dirname, resolve } from 'node:path';
import { commonJsVariablesOf } from './commonjs-projects.ts';
import { commonJsToolOf, type TypeScriptMode } from './module-format.ts';
import { assignsClassFields, isTypeScript, needsMetadata, withoutTypes } from './typescript.ts';
import { REAL_FILES, resolveTypeScriptImport } from './typescript-imports.ts';

const IMPORT = /\b(?:from|import|import\(|require\()\s*(['"])([^'"\n]+)\1/g;
const TYPE_IMPORT = /^[ \t]*(import|export) type\b[^;'"]*?from\s*(['"])[^'"\n]+\2/gm;

/** The support that a TypeScript program needs: only Node's type stripping, a runner such as tsx, or the project's own compiler. */
export type TypeScriptNeeds = 'stripping' | 'runner' | 'compiler';

/** Examines a program's main file, and the project's TypeScript files that it imports. */
export function typescriptNeedsOf(main: string, mode: TypeScriptMode): TypeScriptNeeds {
  const files = new Set([main]);
  let needs: TypeScriptNeeds = 'stripping';
  for (const file of files) {
    const text = REAL_FILES.read(file) ?? '';
    const tool = commonJsToolOf(file);
    if (needsMetadata(file, text) || tool === 'tsc' || mode === 'modules') return 'compiler';
    if (tool === 'tsx' || assignsClassFields(file, text)) needs = 'runner';
    if (needs === 'stripping' && (!canStrip(file, text) || commonJsVariablesOf(file, text).length > 0))
      needs = 'runner';
    for (const [, , specifier = ''] of text.replace(TYPE_IMPORT, '').matchAll(IMPORT)) {
      const imported = resolveTypeScriptImport(REAL_FILES, specifier, file);
      if (imported === undefined) continue;
      const isAsWritten =
        imported === resolve(dirname(file), specifier) || imported.endsWith(`/node_modules/${specifier}`);
      if (!isAsWritten && !specifier.startsWith('#')) needs = 'runner';
      if (isTypeScript(imported)) files.add(imported);
    }
  }
  return needs;
}

function canStrip(file: string, text: string): boolean {
  try {
    return withoutTypes(file, text) !== undefined;
  } catch {
    // Node reports the syntax error.
    return true;
  }
}
