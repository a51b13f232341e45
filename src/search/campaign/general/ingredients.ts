// An ingredient is a part of a run that a later draw can leave out, such as `fault kill` or `setting snapshot-count=10`.

import type { FaultKind } from '../../../core/faults/fault.ts';
import type { ResolvedNemesis, SystemTest } from '../../../core/spec/resolve.ts';
import { withoutSecrets } from '../../../core/spec/secret-parameters.ts';
import { ownSettings } from '../../../core/world/server-parameters.ts';
import { classOf, DELAY, type FaultClass } from '../../../findings/fault-classes.ts';
import { faultName, operationIn } from '../../../findings/fault-names.ts';

/** An `option` belongs to the test, such as its number of nodes. A `setting` belongs to the server. */
export type IngredientType = 'fault' | 'operation' | 'setting' | 'workload' | 'option';

/** The prefix of a tunable that sets a parameter of the system. Other tunables are settings of the server. */
export const PARAMETER_PREFIX = 'param.';

/** Stands for every value of a server's setting but the default. */
export const ANY_VALUE = '(any)';

/** A bug in recovery code follows a kill, a power loss and a graceful restart alike. */
const ANY_RESTART = ingredient('fault', 'any restart');
const RESTARTS: readonly FaultKind[] = ['process/start', 'maintenance/restart'];

export function ingredient(type: IngredientType, name: string): string {
  return `${type} ${name}`;
}

export function typeOf(name: string): IngredientType {
  return name.split(' ', 1)[0] as IngredientType;
}

/** Whether a run can do without an ingredient and still have all its kinds of faults. */
export function isNarrow(name: string): boolean {
  return ['setting', 'option', 'operation'].includes(typeOf(name));
}

/** The ingredients of a run that was drawn from `test`. */
export function ingredientsOf(drawn: SystemTest, test: SystemTest): string[] {
  const { spec, system, workload, nemeses, operations } = drawn;
  const { systemParameters } = withoutSecrets(spec);
  const values = { ...systemParameters, ...Object.fromEntries(ownSettings(systemParameters)) };
  const fixed = ownSettings(test.spec.systemParameters).map(([name]) => name);
  const varied = [
    ...Object.keys(system.tunables ?? {}).filter((name) => !fixed.includes(name)),
    ...(system.variants ?? [])
      .flatMap(Object.keys)
      .flatMap((name) => (name === 'settings' ? [] : PARAMETER_PREFIX + name)),
  ];
  const { nodes, schedule = 'uniform', cores = 1, syncAtStart = false } = spec;
  const shapes = Object.keys(workload.shapes ?? {}).map((name) => [
    `${spec.workload}:${name}`,
    spec.workloadParameters[name],
  ]);
  return [
    ...new Set([
      ...nemeses.flatMap((nemesis) => nemesisIngredients(nemesis, operations)),
      ...varied.flatMap((name) => settingIngredients(name, values[withoutPrefix(name)])),
      ingredient('workload', spec.workload),
      ...[...Object.entries({ nodes, schedule, cores, syncAtStart }), ...shapes].map((pair) =>
        ingredient('option', pair.join('=')),
      ),
    ]),
  ];
}

/** `declared` names the system's maintenance operations. */
export function nemesisIngredients(
  { nemesis, parameters }: ResolvedNemesis,
  declared: readonly string[] = [],
): string[] {
  const operations = parameters.operations ? String(parameters.operations).split('+') : declared;
  return [...nemesis.uses(parameters)].flatMap((kind) => {
    if (kind === 'maintenance/run') return operations.map((name) => ingredient('operation', name));
    if (kind === 'maintenance/procedure') return ingredient('operation', String(parameters.procedures));
    const name = faultName(kind, {});
    return [
      ...(name === undefined ? [] : [ingredient('fault', name)]),
      ...(RESTARTS.includes(kind) ? [ANY_RESTART] : []),
    ];
  });
}

/** A failure may need one value of a setting, its default, or any value but the default. */
export function settingIngredients(name: string, value: unknown): string[] {
  const values =
    value === undefined ? ['(default)'] : name.startsWith(PARAMETER_PREFIX) ? [value] : [value, ANY_VALUE];
  return values.map((one) => ingredient('setting', `${withoutPrefix(name)}=${one}`));
}

/** Translates a fault, an operation or a setting as a finding names it. */
export function ingredientFor(need: string): string {
  const operation = operationIn(need);
  return operation === undefined
    ? ingredient(need.includes('=') ? 'setting' : 'fault', need)
    : ingredient('operation', operation);
}

/** The class of a fault or an operation. Other ingredients have none. */
export function classOfIngredient(name: string): FaultClass | undefined {
  if (typeOf(name) === 'operation') return DELAY;
  return typeOf(name) === 'fault' && name !== ANY_RESTART ? classOf(name.slice('fault '.length)) : undefined;
}

/** Removes the faults and operations that are not among those that preceded a failure. */
export function ingredientsBefore(ingredients: readonly string[], faults: readonly string[]): string[] {
  const preceding = [...faults.map(ingredientFor), ANY_RESTART];
  return ingredients.filter(
    (name) => preceding.includes(name) || !['fault', 'operation'].includes(typeOf(name)),
  );
}

function withoutPrefix(name: string): string {
  return name.startsWith(PARAMETER_PREFIX) ? name.slice(PARAMETER_PREFIX.length) : name;
}
