import { createRequire } from 'node:module';
import type koffi from 'koffi';

/** The package that calls C libraries from this kind of machine. */
export const KOFFI = `@koromix/koffi-${process.platform}-${process.arch}`;

/**
 * Calls C libraries, to which Node has no door. It is koffi's part for this machine, without the package around it: that has an install
 * script, for which package managers refuse an installation, or ask.
 */
export function openKoffi(): typeof koffi {
  return createRequire(import.meta.url)(KOFFI);
}
