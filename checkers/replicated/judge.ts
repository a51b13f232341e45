import type { History } from '../../histories/history.ts';
import type { Key } from '../../histories/op.ts';
import type { Checker } from '../checker.ts';
import { Findings } from '../findings.ts';
import { byKey, type Operation, operationsOf } from '../history/operations.ts';
import {
  IndeterminateUpdates,
  type Observation,
  type ReplicatedObject,
  replicatedObject,
} from './observations.ts';

/** One replicated object, with the context that the check of its data type needs. */
export interface Case extends ReplicatedObject {
  readonly history: History;
  readonly findings: Findings;
  readonly key: Key | undefined;
  /** The indeterminate updates that an observation may include. */
  maybe(observation: Observation): readonly Operation[];
}

/**
 * Creates a checker for a replicated data type from its specification (Burckhardt, Gotsman, Yang and
 * Zawirski, Replicated data types, 2014). A replica's state is a function of the updates that it has
 * delivered and of their causal contexts, so every read can be checked, not only the final ones. See
 * `replicatedObject` for the operations.
 */
export function replicatedType(name: string, about: string, judge: (object: Case) => void): Checker {
  return {
    name,
    about,
    check(history) {
      const findings = new Findings(history);
      const objects = [...byKey(operationsOf(history))].map(
        ([key, ops]) => [key, replicatedObject(history, ops)] as const,
      );
      const allUpdates = objects.flatMap(([, { updates }]) => updates);
      const counts = { updates: allUpdates.length, unknown: 0, reads: 0 };
      const hasNoIndeterminate = objects.every(([, { unsure }]) => unsure.length === 0);
      for (const [key, object] of objects) {
        counts.unknown += object.unsure.length;
        counts.reads += object.observations.length;
        const unsure = new IndeterminateUpdates(allUpdates, object.unsure);
        const maybe = hasNoIndeterminate ? () => [] : (observation: Observation) => unsure.in(observation);
        judge({ history, findings, key, ...object, maybe });
      }
      const vacuous = [];
      if (counts.reads === 0) vacuous.push('no replica was ever read');
      if (counts.updates === 0) vacuous.push('no update was ever acknowledged');
      return findings.verdict(name, { compared: { count: counts.reads, unit: 'read' }, counts, vacuous });
    },
  };
}
