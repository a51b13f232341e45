import type { Validity } from '../../../checkers/checker.ts';
import type { LastOutput } from '../../core/spec/outcome.ts';
import { runsToConfirm } from '../../core/spec/past-failure.ts';
import { quoted } from '../../core/spec/quoted.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { DataTrail } from '../../core/world/data-trail.ts';
import { isSimulated } from '../../core/world/world.ts';

/** Where a run is stored, and the command with which the user invokes Momus. */
export interface Place {
  /** The stored trail of the value that the run lost. */
  readonly trail?: DataTrail | undefined;
  /** The command that invokes Momus, such as `npx momus`. */
  readonly momus: string;
  readonly run?: string | undefined;
  readonly folder?: string | undefined;
  readonly report?: string | undefined;
  /** The directory of the store, if it is not the default. */
  readonly store?: string | undefined;
  /** The command that replays the run, if its id is not enough. */
  readonly replay?: string | undefined;
  readonly versions?:
    | { readonly momus: string; readonly commit?: string | undefined; readonly node: string }
    | undefined;
  /** The last lines in the logs of its servers. */
  readonly output?: LastOutput | undefined;
}

/** Suggested follow-up commands. Each exits with the code of its verdict: 0 valid, 1 invalid, 2 unknown. */
export interface Commands {
  /** Replays the run and compares the histories. In real time, it runs the same test again. */
  readonly replay: string;
  /** Replays the run and prints its whole trace: messages, timers, disks, faults, output. */
  readonly log?: string | undefined;
  /** Lists all calls of a trial. */
  readonly calls?: string | undefined;
  /** Finds the moment at which its failure became inevitable. */
  readonly why?: string | undefined;
  /** Finds the smallest test that fails as this run did. */
  readonly shrink?: string | undefined;
  /** After a fix: runs the current version of the test with this seed and more. */
  readonly confirm?: string | undefined;
}

export function commandsFor(
  spec: TestSpec,
  valid: Validity,
  { momus, run, folder, store, replay }: Place,
): Commands {
  if (replay !== undefined || run === undefined || folder === undefined) return { replay: replay ?? momus };
  const commandOnRun = (command: string) => commandForRun(command, { momus, run, store });
  const isDeterministic = isSimulated(spec.world);
  // Suggest more seeds only for an unscripted run, because a script applies to a single seed.
  const runs = spec.script === undefined ? ` --runs ${runsToConfirm(spec)}` : '';
  const seeds = spec.trial === undefined ? runs : ' --interleave';
  return {
    replay: commandOnRun('replay'),
    ...(isDeterministic ? { log: `${commandOnRun('replay')} --log` } : {}),
    ...(isDeterministic && valid === false && spec.trial === undefined
      ? { why: commandOnRun('why'), shrink: commandOnRun('shrink') }
      : {}),
    ...(valid === false && spec.trial !== undefined && { calls: `${commandOnRun('show')} --calls` }),
    confirm: `${momus} test --spec ${quoted(`${folder}/spec.yaml`)}${seeds}${inStore(store)}`,
  };
}

/** Builds a command on a stored run, such as `momus replay raft-7 --store runs`. */
export function commandForRun(
  command: string,
  { momus, run, store }: Pick<Place, 'momus' | 'store'> & { readonly run: string },
): string {
  return `${momus} ${command} ${quoted(run)}${inStore(store)}`;
}

function inStore(store: string | undefined): string {
  return store === undefined ? '' : ` --store ${quoted(store)}`;
}
