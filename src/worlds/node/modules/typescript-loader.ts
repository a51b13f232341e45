// Node.js preloads this module before a TypeScript program that Node.js or tsx alone cannot run.
import module from 'node:module';
import type { Untyped } from '../realm/internals.ts';
import { load, loadTypeScript, resolve } from './typescript-hooks.ts';
import { REAL_FILES, resolveTypeScriptImport } from './typescript-imports.ts';

const Module: Untyped = module;

process.setSourceMapsEnabled(true);

// No hook applies to `require.resolve`, and before Node 22.15 none applies to `require`.
const resolveFilename = Module._resolveFilename;
Module._resolveFilename = (request: string, parent: Untyped, ...rest: unknown[]) =>
  resolveFilename.call(
    Module,
    resolveTypeScriptImport(REAL_FILES, request, parent?.filename ?? undefined) ?? request,
    parent,
    ...rest,
  );

if ('registerHooks' in module) Module.registerHooks({ load, resolve });
else {
  module.register(new URL('./typescript-hooks.js', import.meta.url));
  for (const extension of ['.ts', '.tsx', '.cts', '.mts'])
    Module._extensions[extension] = (loading: Untyped, file: string) => {
      const { source, format } = loadTypeScript(file);
      loading._compile(source, file, format);
    };
}
