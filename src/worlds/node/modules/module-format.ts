import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Semantics } from '../../../core/world/semantics.ts';
import { compilerOptionsOf, hasTsconfig } from './tsconfig.ts';

/**
 * How a process compiles TypeScript: to the module format that each file's `project` asks for, or so that all files keep their ES `modules`
 * syntax. `legacy` is like `modules`, but strips types even if the project's options for class fields need a compiler.
 * `mixed` is like `project`, but a file with `import.meta` stays an ES module. `interop` is like `project`, but adds the default
 * imports that the project's runner provides.
 */
export type TypeScriptMode = 'interop' | 'project' | 'mixed' | 'modules' | 'legacy';

/** Whether a mode compiles the files of a CommonJS project to CommonJS. */
export function followsProject(mode: TypeScriptMode): boolean {
  return mode === 'interop' || mode === 'project' || mode === 'mixed';
}

export function typescriptModeOf({
  typescriptAsModules,
  mixedTypeScript,
  lacksDefaultImports,
}: Semantics): TypeScriptMode {
  if (typescriptAsModules) return 'legacy';
  if (mixedTypeScript) return 'mixed';
  return lacksDefaultImports ? 'project' : 'interop';
}

/** The export condition that passes the mode to the hooks of a real process. Child processes and threads inherit it with the other flags. Without one, the mode is `mixed`. */
export function modeCondition(mode: TypeScriptMode): string {
  return `momus-typescript-${mode}`;
}

/** Returns the tool with which a project compiles a file to CommonJS, or undefined if the file keeps its module syntax. */
export function commonJsToolOf(file: string): 'tsc' | 'tsx' | undefined {
  if (file.endsWith('.cts')) return 'tsc';
  if (file.endsWith('.mts') || isInModulePackage(file) || !hasTsconfig(file)) return undefined;
  const { module = 'commonjs' } = compilerOptionsOf(file);
  if (/^(commonjs|node)/i.test(String(module))) return 'tsc';
  // tsx ignores `module`, and follows package.json.
  return /"tsx"\s*:/.test(manifestAbove(dirname(file))) ? 'tsx' : undefined;
}

/** Whether the nearest package.json has `"type": "module"`. */
export function isInModulePackage(file: string): boolean {
  return /"type"\s*:\s*"module"/.test(manifestAbove(dirname(file)));
}

function manifestAbove(directory: string): string {
  const file = join(directory, 'package.json');
  if (existsSync(file)) return readFileSync(file, 'utf8');
  return directory === dirname(directory) ? '' : manifestAbove(dirname(directory));
}
