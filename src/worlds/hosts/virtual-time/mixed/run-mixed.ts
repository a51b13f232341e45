import type { TestListeners, TestResult, TestTask } from '../../../../core/function-test/run/task.ts';
import type { Happening } from '../../../../core/world/happening.ts';
import { schedulingOf } from '../../../traced/schedule/scheduling.ts';
import { refuseWithoutSupport, virtualSupport } from '../../../traced/support.ts';
import { performRun } from '../perform-run.ts';
import type { MakePrograms } from '../programs.ts';
import type { TracedOptions } from '../traced/traced-programs.ts';
import { Choice } from './choice.ts';
import { MixedPrograms } from './mixed-programs.ts';

type MakeTraced = MakePrograms<TracedOptions>;

/** Makes traced programs; null where this machine can't trace any, undefined until a run has asked for that. To find out takes longer than a small run. */
let makeTraced: MakeTraced | null | undefined;

/**
 * Runs a test whose programs are simulated, or traced where that is needed. What must be traced shows only once a program is refused something: then the
 * same run begins anew, with that program traced, and nothing is left of the attempt. So a run depends on its seed alone, and not on what other runs
 * have found out.
 */
export async function runMixed(
  task: TestTask & TestListeners & { readonly traced: NonNullable<TestTask['traced']> },
): Promise<TestResult> {
  const isOpen = task.traced === 'as needed';
  if (!isOpen) {
    await refuseWithoutSupport();
    makeTraced ??= await loadTraced();
  }
  // A command at a halt can't wait for another attempt.
  if (task.halt !== undefined) makeTraced ??= await loadTraced();
  const refused = new Set<string>();
  for (;;) {
    const choice = new Choice(makeTraced === null ? undefined : task.traced, refused);
    const { onHappening } = task;
    // Everything that happens is passed on once it is certain that this attempt counts.
    const held: Happening[] = [];
    const make = makeTraced;
    let end = () => {};
    let isGivenUp = false;
    const support = makeTraced === null ? await virtualSupport() : true;
    const result = await performRun(
      { ...task, ...(isOpen && onHappening && { onHappening: (happening) => void held.push(happening) }) },
      (sim, options) =>
        new MixedPrograms(sim, options, {
          choice,
          makeTraced: make
            ? (sim, options) => make(sim, { ...options, scheduling: schedulingOf(task) })
            : undefined,
          whyNone: support === true ? undefined : support,
          onNeedsTracing(name) {
            if (!isOpen || makeTraced === null || isGivenUp) return;
            refused.add(name);
            isGivenUp = true;
            end();
          },
        }),
      (endRun) => {
        end = endRun;
      },
    );
    if (!isGivenUp) {
      for (const happening of held) onHappening?.(happening);
      return { ...result, traced: [...choice.traced].sort() };
    }
    task.onRestart?.();
    makeTraced ??= await loadTraced();
  }
}

async function loadTraced(): Promise<MakeTraced | null> {
  if ((await virtualSupport()) !== true) return null;
  const { TracedPrograms } = await import('../traced/traced-programs.ts');
  return (sim, options) => new TracedPrograms(sim, options);
}
