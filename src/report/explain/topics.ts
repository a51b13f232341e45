import { ANOMALIES, type AnomalyName } from '../../../checkers/glossary/anomalies.ts';
import { OBJECT_MODELS } from '../../../checkers/glossary/object-models.ts';
import { CONSISTENCY_MODELS, MODEL_ALIASES } from '../../../checkers/transactions/models.ts';
import type { Registry, TestRegistry } from '../../core/spec/registry.ts';
import { GUARANTEES, type Guarantee } from '../../core/world/guarantee.ts';
import { LIVENESS, type LivenessProperty, promisesInTime } from '../../core/world/liveness.ts';
import { formatDuration, type Nanos } from '../../core/world/nanos.ts';
import { MODEL_TERMS } from '../../core/world/system-model.ts';
import { CHECKED_DEFINITIONS } from './checked-definitions.ts';
import type { Explanation } from './explanation.ts';
import { explainAnomaly, explainObjectModel, explainTransactionModel } from './models.ts';
import { explainBug, explainSystem } from './system.ts';
import { explainTestFile } from './test-file.ts';

/** Synonyms of some anomalies. */
const ANOMALY_SYNONYMS: Readonly<Record<string, AnomalyName>> = {
  'dirty-write': 'G0',
  'dirty-read': 'G1a',
  'read-skew': 'G-single-item',
  'G-single': 'G-single-item',
  'G-nonadjacent': 'G-nonadjacent-item',
  'write-skew': 'G2-item',
  G2: 'G2-item',
};

/** Maps each name that `momus explain` accepts to its explanations. A name can have several meanings. */
export type Topics = ReadonlyMap<string, readonly (() => Explanation)[]>;

export function topicsOf({ systems, functionTests = {} }: Registry & Partial<TestRegistry>): Topics {
  const topics = new Map<string, (() => Explanation)[]>();
  const add = (name: string, explain: () => Explanation): void => {
    topics.set(name, [...(topics.get(name) ?? []), explain]);
  };
  for (const [name, system] of Object.entries(systems)) add(name, () => explainSystem(system, name));
  for (const [path, tests] of Object.entries(functionTests)) add(path, () => explainTestFile(path, tests));
  for (const system of Object.values(systems)) {
    for (const bug of Object.keys(system.bugs)) add(bug, () => explainBug(system, bug));
  }
  for (const guarantee of Object.keys(GUARANTEES)) {
    add(guarantee, () => explainGuarantee(guarantee as Guarantee, Object.values(systems)));
  }
  for (const model of Object.keys(OBJECT_MODELS)) add(model, () => explainObjectModel(model));
  for (const model of CONSISTENCY_MODELS) add(model, () => explainTransactionModel(model));
  for (const [alias, model] of Object.entries(MODEL_ALIASES)) {
    if (!topics.has(alias)) add(alias, () => explainTransactionModel(model));
  }
  for (const term of Object.keys(MODEL_TERMS)) add(term, () => explainTerm(term as keyof typeof MODEL_TERMS));
  for (const property of Object.keys(LIVENESS)) {
    add(property, () => explainLiveness(property as LivenessProperty, Object.values(systems)));
  }
  for (const anomaly of Object.keys(ANOMALIES)) add(anomaly, () => explainAnomaly(anomaly as AnomalyName));
  for (const [synonym, anomaly] of Object.entries(ANOMALY_SYNONYMS)) {
    if (!topics.has(synonym)) add(synonym, () => explainAnomaly(anomaly));
  }
  return topics;
}

function explainTerm(term: keyof typeof MODEL_TERMS): Explanation {
  return { name: term, kind: 'system model', about: MODEL_TERMS[term], sections: [] };
}

function explainGuarantee(
  guarantee: Guarantee,
  systems: readonly Registry['systems'][string][],
): Explanation {
  const providers = systems.filter(({ guarantees }) => guarantees.safety.includes(guarantee));
  const items = CHECKED_DEFINITIONS[guarantee];
  return {
    name: guarantee,
    kind: 'guarantee',
    about: GUARANTEES[guarantee],
    sections: [
      ...(items === undefined ? [] : [{ heading: 'What Momus checks', blocks: [{ items }] }]),
      ...(providers.length === 0
        ? []
        : [{ heading: 'Provided by', blocks: [{ terms: providers.map(termOf) }] }]),
    ],
  };
}

function explainLiveness(
  property: LivenessProperty,
  systems: readonly Registry['systems'][string][],
): Explanation {
  const providers = systems.flatMap(({ name, guarantees }) =>
    promisesInTime(guarantees.liveness)
      .filter((promise) => promise.property === property)
      .map(({ within, given }) => [name, `${bound(within)}provided that ${given}`] as const),
  );
  return {
    name: property,
    kind: 'liveness guarantee',
    about: LIVENESS[property].about,
    sections: [
      { blocks: [{ text: TIME_BOUNDS_TEXT }] },
      ...(providers.length === 0 ? [] : [{ heading: 'Provided by', blocks: [{ terms: providers }] }]),
    ],
  };
}

const TIME_BOUNDS_TEXT =
  'No system can guarantee progress while faults continue: in an asynchronous network, consensus need not terminate ' +
  '(Fischer, Lynch and Paterson 1985). A time bound therefore starts when the last fault ends. After healing, the workload continues ' +
  '(--recovery), the system is left idle (--settle), and final reads decide. Nothing before the bound counts as a violation.';

function bound(within: Nanos): string {
  return within === 0 ? '' : `within ${formatDuration(within)}, `;
}

function termOf({ name, about }: Registry['systems'][string]): readonly [string, string] {
  return [name, about];
}
