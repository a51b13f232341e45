import type { TreeCpu } from './tree-cpu.ts';

/** An empty project in which one checkout of Momus is installed. */
export interface Project {
  readonly directory: string;
  /** Runs a command line of Momus, which must exit with one of these codes. */
  momus(line: string, codes?: readonly number[]): Promise<TreeCpu>;
  /** Runs Node.js with these arguments. It must exit with code 0. */
  node(...args: readonly string[]): Promise<TreeCpu>;
}

/** One measurement. */
export interface Row {
  readonly name: string;
  readonly about: string;
  /** Whether it runs traced servers, so that the tracer's time per stop is meaningful. */
  readonly isTraced?: boolean;
  measure(project: Project): Promise<TreeCpu>;
  /** The CPU time of the same work without Momus, in seconds. Called after `measure`, with its project and result. */
  withoutMomus?(project: Project, measured: TreeCpu): Promise<number>;
}
