import { cpus, release } from 'node:os';

/** The kernel and the CPU of this machine, on which every run of traced programs depends. */
export function hostPlatform(): { readonly kernel: string; readonly processor: string } {
  // arm64 CPUs often report no model.
  const processor = [...(process.arch === 'arm64' ? ['arm64'] : []), cpus()[0]?.model ?? 'unknown'].join(' ');
  return { kernel: release(), processor };
}
