import { isDeepStrictEqual } from 'node:util';
import { REPAIRS } from '../../core/faults/repair.ts';
import type { NemesisSpec } from '../../core/spec/nemesis-text.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { kindsIn } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { formatDuration, MILLISECOND, parseDuration, SECOND } from '../../core/world/nanos.ts';

/** Changes a recipe in a way that may show a bug more often or more cheaply. */
export type Narrowing = (test: TestSpec) => TestSpec;

/** A recipe is not given a higher rate than this, because overload has failures of its own. */
const MAX_RATE = 200;

/** A shorter run leaves too little room for timeouts that an edit has changed. */
const MIN_DURATION = 3 * SECOND;

/**
 * The changes to try on a recipe, the most promising first. `saved` is the shrunk test. No change touches the cluster, the fault
 * model or the time to recover, so a correct system still passes.
 */
export function narrowingsOf(saved: ResolvedSpec, { nemeses }: TestSpec): Narrowing[] {
  if (saved.kind === 'function') return [];
  const { script } = saved.spec;
  const needed = [...kindsIn(script)].filter((kind) => !(kind in REPAIRS));
  const unused = saved.nemeses
    .filter(({ nemesis, parameters }) => script && !needed.some((kind) => nemesis.uses(parameters).has(kind)))
    .map(({ nemesis }) => nemesis.name);
  const withNemeses =
    (change: (nemesis: NemesisSpec) => NemesisSpec | []): Narrowing =>
    (test) => ({ ...test, nemeses: test.nemeses.flatMap(change) });
  return [
    withNemeses((one) => (unused.includes(one.name) ? [] : one)),
    (test) => ({ ...test, rate: Math.max(test.rate, Math.min(MAX_RATE, 4 * test.rate)) }),
    (test) => (test.timeLimit < 2 * MIN_DURATION ? test : { ...test, timeLimit: halved(test.timeLimit) }),
    withNemeses(withShorterInterval),
    (test) => ({ ...test, timeLimit: 2 * test.timeLimit }),
    (test) => ({ ...test, rate: Math.min(test.rate, Math.ceil(test.rate / 4)) }),
    ...(nemeses.length > 1
      ? nemeses.map(({ name }) => withNemeses((one) => (one.name === name ? [] : one)))
      : []),
    ...nemeses.flatMap(({ name, parameters }) =>
      ['kinds', 'targets'].flatMap((list) => {
        const choices = parameters[list];
        return (Array.isArray(choices) ? choices : []).map((choice) =>
          withNemeses((one) =>
            one.name === name && isDeepStrictEqual(one.parameters[list], choices)
              ? { name, parameters: { ...one.parameters, [list]: [choice] } }
              : one,
          ),
        );
      }),
    ),
  ];
}

function withShorterInterval(nemesis: NemesisSpec): NemesisSpec {
  const { interval } = nemesis.parameters;
  const time = /^[\d.]+[sm]$/.test(String(interval)) ? parseDuration(String(interval), 'interval') : 0;
  if (time < SECOND) return nemesis;
  return { ...nemesis, parameters: { ...nemesis.parameters, interval: formatDuration(halved(time)) } };
}

function halved(time: number): number {
  return Math.ceil(time / 2 / MILLISECOND) * MILLISECOND;
}

/** Whether a script is one client's sequence of requests without faults, so that it does not depend on timing. */
export function isSequential({ script }: TestSpec): boolean {
  return script?.faults.length === 0 && new Set(script.operations?.map(({ thread }) => thread)).size === 1;
}
