import { UsageError } from '../../core/errors/usage-error.ts';
import type { FunctionTest } from '../../core/spec/resolve-function-test.ts';
import type { Counts, TestWorld } from '../../core/world/function-tests.ts';
import { isReal } from '../../worlds/hosts/real-time/providers.ts';
import { runInRealTime } from '../../worlds/hosts/real-time/run-in-real-time.ts';
import { runInWorker, type WorkerListeners } from '../../worlds/hosts/worker-process/run-in-worker.ts';
import type { Performed } from '../judging/judge.ts';
import { sabotageOf } from '../mutate/sabotage-of.ts';

/** Performs a function test in a process of its own, as its spec says. */
export async function performFunctionTest(
  { spec, declared, file }: FunctionTest,
  listeners: WorkerListeners,
): Promise<Performed> {
  const { name: test, date, timeZone, fileSystem } = declared;
  const world = spec.world as TestWorld;
  const parameters = spec.systemParameters as Counts;
  const task = {
    ...spec,
    file: file.file,
    test,
    world,
    parameters,
    date,
    fileSystem: spec.fileSystem ?? fileSystem,
    wantsCrashPoints: declared.crashPoints !== undefined,
    sabotage: sabotageOf(spec),
  };
  const result = await (isReal(world)
    ? runInRealTime(task, world, listeners, timeZone)
    : runInWorker(task, listeners, timeZone));
  if (result.mistake !== undefined) throw new UsageError(result.mistake);
  return result;
}
