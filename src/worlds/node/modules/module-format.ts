import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { compilerOptionsOf, hasTsconfig } from './tsconfig.ts';

/**
 * How a process compiles TypeScript. `interop` compiles each file to the module format of its project, and adds the default imports that
 * the project's runner provides. With `modules`, all files keep their ES module syntax.
 */
export type TypeScriptMode = 'interop' | 'modules';

/** Whether a mode compiles the files of a CommonJS project to CommonJS. */
export function followsProject(mode: TypeScriptMode): boolean {
  return mode === 'interop';
}

/** The export condition that passes the mode to the hooks of a real process. Child processes and threads inherit it with the other flags. */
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
