import type { Semantics } from '../../core/world/semantics.ts';
import { isolatedMachineKey } from './setup-directory.ts';

export function setupMachineFor(
  semantics: Semantics,
  _task: string,
): { readonly semantics: Semantics; readonly key: readonly unknown[] } {
  return { semantics, key: isolatedMachineKey() };
}
