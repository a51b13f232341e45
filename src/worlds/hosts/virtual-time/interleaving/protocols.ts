// The protocol modules are loaded only for runs of `--interleave`, since other runs would start more slowly.

import type { Protocol } from '../../../../core/protocols/protocol.ts';
import type { DiskWatch } from './disk/disk-watch.ts';

let loaded: { readonly protocols: readonly Protocol[]; readonly DiskWatch: typeof DiskWatch } | undefined;

/** Call it before the run: a copy of a snapshot cannot load modules. */
export async function loadProtocols(): Promise<void> {
  if (loaded !== undefined) return;
  const [{ PROTOCOLS }, { DiskWatch }] = await Promise.all([
    import('../../../../core/protocols/registry.ts'),
    import('./disk/disk-watch.ts'),
  ]);
  await Promise.all(PROTOCOLS.map((protocol) => protocol.load?.()));
  loaded = { protocols: PROTOCOLS, DiskWatch };
}

export function loadedProtocols(): NonNullable<typeof loaded> {
  return loaded!;
}
