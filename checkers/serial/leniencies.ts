// Names what a comparison has left out, so that a pass can state it.

import type { Leniency, Match } from './mismatch.ts';
import { isInterrupted, isSuccess, type Label, type Reference, type TrialOutcome } from './outcome.ts';

/** The serial run that explains a trial, the responses that were not compared with it, and the tables with claims. */
interface Explained {
  readonly reference: Reference;
  readonly skipped: readonly Label[];
  readonly claims: readonly string[];
}

export function lenienciesOf(
  outcome: TrialOutcome,
  references: readonly Reference[],
  { reference, skipped, claims }: Explained,
): Pick<Match, 'leniencies' | 'uncompared'> {
  const { participants, observations } = outcome;
  const { responses, requests } = observations[0]!;
  const omitted = [outcome, ...references].flatMap((run) =>
    run.observations.flatMap((one) => Object.entries(one.omitted ?? {})),
  );
  const hostsWith = (reason: string) => [
    ...new Set(omitted.flatMap(([host, why]) => (why === reason ? host : []))),
  ];
  const routesWith = (success: boolean) =>
    participants.flatMap(({ label, route }) =>
      skipped.includes(label) && isSuccess(responses[label]) === success ? route : [],
    );
  const isVaried = (host: string) => new Set(requests[host]!.map((one) => JSON.stringify(one))).size > 1;
  const stored = hostsWith('stored');
  const subjects: Partial<Record<Leniency, readonly string[]>> = {
    ...(!isInterrupted(outcome) && {
      rejection: routesWith(false),
      unordered: Object.keys(requests).filter(isVaried),
    }),
    refusal: routesWith(true),
    restart: reference.restarts === undefined ? [] : [reference.restarts],
    claim: claims,
    stored,
    merged: observations.flatMap(({ merged = [] }) => merged),
  };
  return {
    leniencies: Object.entries(subjects).flatMap(([name, all]) =>
      all.map((one) => [name as Leniency, one] as const),
    ),
    uncompared: [
      ...hostsWith('unknown')
        .filter((host) => !stored.includes(host))
        .map(
          (host) =>
            `the requests to ${host}, which uses a database but did not write to it while it served them`,
        ),
      ...hostsWith('subscribed').map(
        (host) => `the messages that are published on ${host}, apart from their subscribers' effects`,
      ),
    ],
  };
}
