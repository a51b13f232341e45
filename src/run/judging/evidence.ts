import { idleNemeses, nemesisGaps } from '../../../checkers/any-run/idle-nemeses.ts';
import { maintenanceGoals } from '../../../checkers/any-run/maintenance.ts';
import { scopeOf, uncheckedOperations } from '../../../checkers/any-run/unchecked.ts';
import { blindSpotVerdictFields, goalVerdictFields } from '../../../checkers/blind-spot.ts';
import type { Checker } from '../../../checkers/checker.ts';
import { healingOf } from '../../../checkers/history/final-reads.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS, OK } from '../../../histories/op.ts';
import { HEAL } from '../../core/controller/interpreter.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { upgradeEvidence } from './versions.ts';

/**
 * A checker that reports the blind spots of a spec test: operations that `checkers` ignore, nemeses that stayed idle,
 * and maintenance that never succeeded.
 */
export function evidence(test: SystemTest, checkers: readonly Checker[]): Checker {
  const { spec, nemeses, servers } = test;
  // A script replaces the nemeses.
  const declared = (spec.script === undefined ? nemeses : []).map(({ nemesis, parameters }) => ({
    name: nemesis.name,
    kinds: nemesis.uses(parameters, spec.model),
  }));
  const retries = declared.some(({ name, kinds }) => name === 'maintenance' && kinds.has('disk/eio'));
  const scopes = checkers.map((checker) => scopeOf(checker));
  return {
    name: 'evidence',
    about: 'lists operations that no checker examined and nemeses that injected no fault; always valid',
    check(history) {
      const upgrade = upgradeEvidence(test, history);
      const possibleGaps = [...nemesisGaps(declared), ...upgrade.gaps];
      const spots = [
        ...uncheckedOperations(history, scopes),
        ...idleNemeses(history, declared),
        ...upgrade.spots,
      ];
      const goals = servers ? maintenanceGoals(history, retries) : [];
      const { reached, names: goalNames } = goalVerdictFields(goals);
      const { vacuous, names } = blindSpotVerdictFields(spots);
      return {
        checker: 'evidence',
        valid: true,
        anomalies: [],
        counts: {},
        vacuous,
        ...(possibleGaps.length > 0 && { possibleGaps }),
        ...((names ?? goalNames) && { names: { ...names, ...goalNames } }),
        ...(goals.length > 0 && { reached }),
      };
    },
  };
}

/** The invocations of the last phase of a spec test, which follows healing, recovery and settling. */
export function finalOperations(history: History, { recovery, settle }: TestSpec): number[] {
  const { index, time } = healingOf(history);
  if (time === undefined) return [];
  const invocations: number[] = [];
  for (let i = index + 1; i < history.length; i++) {
    const isOperation = history.type[i] === INVOKE && history.process[i] !== NEMESIS;
    if (isOperation && history.time[i]! >= time + recovery + settle) invocations.push(i);
  }
  return invocations;
}

/**
 * Lists the nodes that served an operation or crashed after a nemesis had restarted them, and before the faults had healed. A name such
 * as `n*` or `shard*` stands for any node of a role.
 */
export function restartMilestonesIn(history: History): string[] {
  const restarted = new Set<unknown>();
  const reached = new Set<unknown>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS && (history.type[i] !== OK || restarted.size === 0)) continue;
    const { process, type, f, value, node } = history.op(i);
    if (process === 'nemesis' && f === HEAL) break;
    if (f === 'process/start' && type === 'invoke') restarted.add((value as { node: string }).node);
    else if ((process !== 'nemesis' || f === 'process/crash') && restarted.delete(node))
      reached.add(node!.replace(/[\d-]*$/, '*')).add(node);
  }
  return [...reached].map((node) => `${node}: response`);
}

/** Counts the operations that succeeded before the faults had healed. */
export function countServed(history: History): number {
  const { index } = healingOf(history);
  let served = 0;
  for (let i = 0; i < (index < 0 ? history.length : index); i++)
    if (history.type[i] === OK && history.process[i] !== NEMESIS) served++;
  return served;
}

/** The time from the first to the last invocation before the faults had healed. */
export function loadDurationOf(history: History): Nanos {
  const { index } = healingOf(history);
  const isRequest = (i: number): boolean => history.type[i] === INVOKE && history.process[i] !== NEMESIS;
  let [first, last] = [0, (index < 0 ? history.length : index) - 1];
  while (first < last && !isRequest(first)) first++;
  while (first < last && !isRequest(last)) last--;
  return first < last ? history.time[last]! - history.time[first]! : 0;
}
