import type { History } from '../../histories/history.ts';
import type { SessionGuarantee } from '../causal/guarantee-violations.ts';
import type { Budget, Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { PeriodicChecker } from '../online.ts';
import { type Action, actionsOf } from './actions.ts';
import { missedCauses } from './causal-past.ts';
import {
  antiDependenciesOf,
  causesOf,
  cyclesOf,
  type Dependency,
  listOrdersOf,
  reportCycle,
} from './dependencies.ts';
import { checkSessionRule } from './session-rules.ts';

/** A consistency model of grow-only sets and lists. */
export type CollectionModel = 'sequential' | 'causal' | 'regular' | SessionGuarantee;

/**
 * Checks grow-only sets (`add` and `read`), or transactions on lists (`txn` with `append` and `r`), whose elements are unique.
 * A read lists every update that it saw, so no model needs a search. Unlike `listAppend`, this checker lets a replica insert a
 * concurrent append into the middle of a list, which any store must do that accepts writes on both sides of a partition.
 */
export function collections(model: CollectionModel): Checker {
  return {
    name: model,
    about: `grow-only sets and lists, against ${model}`,
    looksAt: ['add', 'read', 'txn'],
    check: (history, { budget }) => checkCollections(model, [model], history, budget),
    online() {
      return new PeriodicChecker(this, 'history');
    },
  };
}

/** The check of `collections`, for several models under one checker's name. */
export function checkCollections(
  checker: string,
  models: readonly CollectionModel[],
  history: History,
  budget: Budget,
): Verdict {
  const findings = new Findings(history);
  const actions = actionsOf(history, findings);
  const reads = actions.flatMap((action) => action.reads);
  const sessions = actions.reduce((count, { session }) => Math.max(count, session + 1), 0);
  const counts = { reads: reads.length, sessions };
  for (const model of models) {
    if (model !== 'causal' && model !== 'sequential') checkSessionRule(model, history, actions, findings);
    else if (Int32Array.BYTES_PER_ELEMENT * reads.length * sessions <= budget.bytes) {
      const [kind, cycles] = forbiddenCycles(model, actions, sessions);
      for (const cycle of cycles) reportCycle(history, findings, kind, cycle);
    } else if (!findings.any) {
      const reason = `${reads.length} reads in ${sessions} sessions need more than the ${budget.bytes} bytes of the budget`;
      return { checker, valid: 'unknown', anomalies: [], counts, vacuous: [], reason };
    }
  }
  const vacuous = reads.some(({ elements }) => elements.length > 0) ? [] : ['no read saw an element'];
  // Campaigns group the anomalies of transactions by their model.
  const details = history.fCode('txn') < 0 ? undefined : { model: models[0] };
  return findings.verdict(checker, {
    details,
    counts,
    compared: { count: reads.length, unit: 'read' },
    vacuous,
  });
}

/** Returns the first kind of cycle that occurs. The kinds for causal consistency are the bad patterns of Bouajjani et al. (2017). */
function forbiddenCycles(
  model: 'causal' | 'sequential',
  actions: readonly Action[],
  sessions: number,
): [AnomalyName, Dependency[][]] {
  const causes = actions.map(causesOf);
  const cyclesWith = (...others: ((action: Action) => Dependency[])[]) =>
    cyclesOf(actions, [
      ...causes.flat(),
      ...others.flatMap((dependenciesOf) => actions.flatMap(dependenciesOf)),
    ]);
  if (model === 'sequential') return ['nonsequential', cyclesWith(antiDependenciesOf, listOrdersOf)];
  const causalCycles = cyclesWith();
  if (causalCycles.length > 0) return ['CyclicCO', causalCycles];
  const missed = missedCauses(actions, causes, sessions);
  return missed.length > 0 ? ['causality-violation', missed] : ['CyclicCF', cyclesWith(listOrdersOf)];
}
