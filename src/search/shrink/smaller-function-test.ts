import type { Script, ScriptedFault } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';
import { withoutNode } from './fewer-nodes.ts';
import { AFTERMATH, cutsOf, SHORT_GAP } from './less-time.ts';

/** A function test with a script, whose faults replace the randomly drawn ones. */
export type FunctionSpec = TestSpec & { readonly script: Script };

export function withFaults(spec: FunctionSpec, faults: readonly ScriptedFault[]): FunctionSpec {
  return { ...spec, script: { ...spec.script, faults } };
}

/** For each host that a fault affects, a variant whose faults spare that host. */
export function withOneHostSpared(spec: FunctionSpec): FunctionSpec[] {
  const { faults } = spec.script;
  const affected = new Set(faults.flatMap(hostsOf));
  return [...affected].sort().map((host) =>
    withFaults(
      spec,
      faults.flatMap((fault) => withoutNode(fault, host)),
    ),
  );
}

function hostsOf(fault: ScriptedFault): string[] {
  if ('node' in fault) return [fault.node];
  if ('grudge' in fault) return Object.entries(fault.grudge ?? {}).flatMap(([to, from]) => [to, ...from]);
  return 'links' in fault ? (fault.links ?? []).flat() : [];
}

/** Tests with smaller values of this parameter, the smallest first. */
export function withSmallerParameter(spec: FunctionSpec, parameter: string): FunctionSpec[] {
  const current = spec.systemParameters[parameter] as number;
  const smaller = new Set([1, 2, 3, 5, Math.ceil(current / 4), Math.ceil(current / 2), current - 1]);
  return [...smaller]
    .filter((value) => value >= 1 && value < current)
    .sort((a, b) => a - b)
    .map((value) => ({ ...spec, systemParameters: { ...spec.systemParameters, [parameter]: value } }));
}

/** Variants that heal sooner after the last fault, the soonest first. */
export function withEarlierHeal(spec: FunctionSpec): FunctionSpec[] {
  const { faults, until = Number.POSITIVE_INFINITY } = spec.script;
  const last = Math.max(0, ...faults.map(({ at }) => at));
  return [MILLISECOND, SHORT_GAP, AFTERMATH]
    .map((aftermath) => Math.ceil((last + aftermath) / MILLISECOND) * MILLISECOND)
    .filter((sooner) => sooner < until)
    .map((sooner) => ({ ...spec, script: { ...spec.script, until: sooner } }));
}

/** Variants with a shorter gap before fault `i`, so that it and all later faults come sooner. */
export function withShorterGap(spec: FunctionSpec, i: number): FunctionSpec[] {
  const { faults, until } = spec.script;
  const gap = faults[i]!.at - (faults[i - 1]?.at ?? 0);
  return cutsOf(gap)
    .map((cut) => cut - (cut % MILLISECOND))
    .filter((shift) => shift > 0)
    .map((shift) => ({
      ...spec,
      script: {
        ...spec.script,
        faults: faults.map((fault, j) => (j < i ? fault : { ...fault, at: fault.at - shift })),
        ...(until === undefined ? {} : { until: until - shift }),
      },
    }));
}
