import { nemeses as builtIn } from '../../../../nemeses/registry.ts';
import type { FaultKind } from '../../../core/faults/fault.ts';
import type { NemesisSpec } from '../../../core/spec/nemesis-text.ts';
import { readPlainParameters } from '../../../core/spec/plain-parameters.ts';

/** Removes these kinds of fault from a run's nemeses. A run whose first nemesis cannot do without them stays as it is. */
export function withoutFaults(
  nemeses: readonly NemesisSpec[],
  avoided: ReadonlySet<FaultKind>,
): readonly NemesisSpec[] {
  if (avoided.size === 0) return nemeses;
  const isAllowed = ({ name, parameters: { on: _, ...parameters } }: NemesisSpec) => {
    const nemesis = builtIn[name]!;
    const used = nemesis.uses(readPlainParameters(nemesis.parameters, parameters, name));
    return [...used].every((kind) => !avoided.has(kind));
  };
  const narrowed = nemeses.map((spec): NemesisSpec[] => {
    if (isAllowed(spec)) return [spec];
    const withKinds = (kinds: readonly string[]) => ({ ...spec, parameters: { ...spec.parameters, kinds } });
    const { kinds } = spec.parameters;
    const kept = Array.isArray(kinds) ? kinds.filter((kind) => isAllowed(withKinds([kind]))) : [];
    return kept.length > 0 ? [withKinds(kept)] : [];
  });
  return narrowed[0]?.length === 0 ? nemeses : narrowed.flat();
}
