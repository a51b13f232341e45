import { cpus, release } from 'node:os';
import { visibleCpu } from './cpu-model.ts';

/** Describes this machine's kernel and CPU, on which every run of traced programs depends. */
export function hostPlatform(): Readonly<Record<'kernel' | 'processor' | 'cpuid', string>> {
  // arm64 CPUs often report no model.
  const processor = [...(process.arch === 'arm64' ? ['arm64'] : []), cpus()[0]?.model ?? 'unknown'].join(' ');
  return { kernel: release(), processor, cpuid: visibleCpu() };
}
