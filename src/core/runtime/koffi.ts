import { createRequire } from 'node:module';
import type koffi from 'koffi';

/** The package with koffi's native addon for this platform. */
export const KOFFI = `@koromix/koffi-${process.platform}-${process.arch}`;

/**
 * Loads koffi, the FFI library through which Momus calls C. It loads the native addon directly, because the main `koffi`
 * package has an install script, which package managers block or prompt for.
 */
export function openKoffi(): typeof koffi {
  return createRequire(import.meta.url)(KOFFI);
}
