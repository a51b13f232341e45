import { choose } from '../../flags/choose.ts';
import type { CheckFlags } from '../../flags/flags.ts';

/** Whether values are `[key value]` tuples, according to `--tuples`. Undefined means that the reader detects it. */
export function tuplesOf({ tuples }: CheckFlags): boolean | undefined {
  return tuples === undefined ? undefined : choose(tuples, ['yes', 'no'], '--tuples') === 'yes';
}
