import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { UsageError } from '../errors/usage-error.ts';
import { shownFile } from '../text/place.ts';

let registered = false;

/**
 * Makes this thread able to import TypeScript: with the tsx that is installed beside the file, which knows all of the language, or
 * else as Node does by itself from 22.18 on. Throws a `UsageError` where there is neither.
 */
export async function runTypeScript(file: string): Promise<void> {
  if (registered) return;
  const tsx = tsxNear(file) ?? (NODE_CAN ? undefined : tsxNear(import.meta.filename ?? file));
  if (tsx !== undefined) {
    // For the whole thread: in a namespace of its own it would load all of Momus a second time.
    const { register } = (await import(tsx)) as { register(): void };
    register();
    registered = true;
  } else if (!NODE_CAN) {
    throw new UsageError(
      `${shownFile(file)}: Node ${process.version} can't import TypeScript by itself; npm install tsx beside it, or compile it to .mjs`,
    );
  }
}

const NODE_CAN = 'typescript' in process.features && process.features.typescript !== false;

interface TsxManifest {
  readonly exports: { readonly './esm/api': { readonly import: { readonly default: string } } };
}

/** The entry for imports: `require.resolve` would find the one for `require`, which registers a loader that isn't there. */
function tsxNear(file: string): string | undefined {
  try {
    const manifest = createRequire(file).resolve('tsx/package.json');
    const { exports } = JSON.parse(readFileSync(manifest, 'utf8')) as TsxManifest;
    return new URL(exports['./esm/api'].import.default, pathToFileURL(manifest)).href;
  } catch {
    return undefined;
  }
}
