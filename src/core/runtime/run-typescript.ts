import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { UsageError } from '../errors/usage-error.ts';
import { pathForDisplay } from '../text/place.ts';

let registered = false;

/**
 * Enables TypeScript imports in this thread. Prefers a tsx installed next to the file, since it supports the whole language,
 * and falls back to Node's type stripping (22.18 and later). Throws a `UsageError` if neither is available.
 */
export async function runTypeScript(file: string): Promise<void> {
  if (registered) return;
  const tsx = resolveTsx(file) ?? (NODE_STRIPS_TYPES ? undefined : resolveTsx(import.meta.filename ?? file));
  if (tsx !== undefined) {
    // Register for the whole thread: a separate namespace would load all of Momus a second time.
    const { register } = (await import(tsx)) as { register(): void };
    register();
    registered = true;
  } else if (!NODE_STRIPS_TYPES) {
    throw new UsageError(
      `${pathForDisplay(file)}: Node ${process.version} can't import TypeScript by itself; run npm install tsx in its project, or compile it to .mjs`,
    );
  }
}

const NODE_STRIPS_TYPES = 'typescript' in process.features && process.features.typescript !== false;

interface TsxManifest {
  readonly exports: { readonly './esm/api': { readonly import: { readonly default: string } } };
}

/** Resolves tsx's ESM API from `file`. `require.resolve` would find the CommonJS entry, which registers a loader that does not exist. */
function resolveTsx(file: string): string | undefined {
  try {
    const manifest = createRequire(file).resolve('tsx/package.json');
    const { exports } = JSON.parse(readFileSync(manifest, 'utf8')) as TsxManifest;
    return new URL(exports['./esm/api'].import.default, pathToFileURL(manifest)).href;
  } catch {
    return undefined;
  }
}
