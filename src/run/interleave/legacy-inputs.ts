import { legacyAbortedIn } from '../../../checkers/serial/legacy-match.ts';
import type { Reference } from '../../../checkers/serial/outcome.ts';
import type { Trial } from '../../core/world/interleaving.ts';
import type { TrialInputs } from './explain.ts';
import { type PerformRun, serialTrial, TrialRunner } from './trial-runner.ts';

/** The number of serial runs of each order. */
export const VARIANTS = 4;

/** Performs the serial runs with which release 0.5.0 compared a trial. They are part of its fingerprint. */
export async function legacyInputs(trial: Trial, performRun: PerformRun): Promise<TrialInputs> {
  const perform: PerformRun = (interleaving) => performRun({ ...interleaving, isLegacy: true });
  const runner = new TrialRunner((await perform({})).survey!, perform);
  const { outcome } = await runner.run(trial);
  const references: Reference[] = [];
  if (outcome === undefined) return { survey: runner.survey, references };
  const aborted = legacyAbortedIn(outcome);
  const orders = (trial.with === undefined ? ['A', ''] : ['AB', 'BA', 'A', 'B', '']).filter((order) =>
    outcome.participants.every(({ label }) => order.includes(label) || aborted.includes(label)),
  );
  const killed = outcome.calls.find(({ disturbance }) => disturbance === 'kill')?.from;
  for (let variant = 0; variant < VARIANTS; variant++)
    for (const order of orders) {
      const restarts = variant < 2 ? undefined : killed;
      const serial = (await runner.run(serialTrial(trial, order, { variant, restarts }))).outcome;
      if (serial !== undefined)
        references.push({
          order,
          ...(restarts && { restarts }),
          observations: serial.observations,
          known: serial.known,
        });
    }
  return { survey: runner.survey, references };
}
