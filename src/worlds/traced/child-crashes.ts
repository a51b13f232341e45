import { diagnosisText } from '../../../histories/recorded-texts.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';
import { type ChildCrash, childCrash } from '../servers/unexpected-exit.ts';
import type { Simulation } from '../sim/simulation.ts';
import type { ChildDeath } from './kernel/job.ts';

/** A program that exits this soon after the crash of its child, as a shell does, has crashed only once. `--stacks` looks back a little further. */
const FOLLOWS_CHILD_WITHIN = 80 * MILLISECOND;

/** The number of characters of a program's output, before and after the crash of its child, that may explain the crash. */
const CRASH_OUTPUT = 4_000;

/** The program whose child has crashed. */
export interface CrashingProgram {
  readonly name: string;
  /** Returns the output of the program and its children. */
  output(): string;
  /** Returns its exit code once its own exit has been reported. */
  exitCode(): number | undefined;
  report(crash: ChildCrash): void;
}

/** Delays the reports of crashed child processes, to include the parent's reaction and to report no crash twice. */
export class ChildCrashes {
  private readonly sim: Pick<Simulation, 'now' | 'wakeAt'>;
  private readonly pending = new Set<() => void>();

  constructor(sim: Pick<Simulation, 'now' | 'wakeAt'>) {
    this.sim = sim;
  }

  add({ signal, frames, isSignalledByParent, unsupported }: ChildDeath, program: CrashingProgram): void {
    const code = 128 + signal;
    const before = program.output().slice(-CRASH_OUTPUT);
    const report = (): void => {
      if (!this.pending.delete(report) || program.exitCode() === code) return;
      const [, after = ''] = before === '' ? ['', program.output()] : program.output().split(before);
      const output = { before, after: after.slice(0, CRASH_OUTPUT) };
      program.report({
        ...childCrash({ process: program.name, code, signal: null, frames }, output),
        ...(unsupported !== null && {
          error: diagnosisText({ feature: unsupported, where: 'virtual time' }),
        }),
        isSignalledByParent,
        precedesExit: program.exitCode() !== undefined,
      });
    };
    this.pending.add(report);
    this.sim.wakeAt(this.sim.now + FOLLOWS_CHILD_WITHIN, report);
  }

  /** Makes the pending reports now. Call it before a kill, after which a restart clears the output, and at the end of the run. */
  flush(): void {
    for (const report of this.pending) report();
  }
}
