import { PROCESSOR } from '../../processors/this-processor.ts';

const ZERO_CPU_TIMES = '0 0 0 0 0 0 0 0 0 0';

/** Formats the cores of a machine in the list format of cpuset(7), such as `0-3`. */
export function cpuList(cores: number): string {
  return cores === 1 ? '0\n' : `0-${cores - 1}\n`;
}

/** The `/proc` files from which programs read the number of cores. */
export function cpuFiles(cores: number): Readonly<Record<string, string>> {
  const perCore = (text: (core: number) => string) =>
    Array.from({ length: cores }, (_, i) => text(i)).join('');
  return {
    '/proc/cpuinfo': perCore((core) =>
      PROCESSOR.description
        .replace(/^(processor|core id)(\t+): 0$/gm, `$1$2: ${core}`)
        .replace(/^(siblings|cpu cores)\t: 1$/gm, `$1\t: ${cores}`),
    ),
    '/proc/stat': `cpu  ${ZERO_CPU_TIMES}\n${perCore((core) => `cpu${core} ${ZERO_CPU_TIMES}\n`)}intr 0\nctxt 0\nbtime 1767603600\nprocesses 1\nprocs_running 1\nprocs_blocked 0\n`,
  };
}
