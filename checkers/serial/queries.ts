// A POST that asks for a quote looks like a POST that charges a card, so a difference in such requests is only a possible violation.

import type { Observation } from './outcome.ts';

interface Run {
  readonly observations: readonly Observation[];
}

/** Removes the requests that may be queries from a run. */
export function withoutQueries<T extends Run>(run: T): T {
  const observations = run.observations.map((observation) => {
    const requests = Object.entries(observation.requests).map(([host, list]) => [
      host,
      list.filter((_, i) => !observation.queries?.[host]?.includes(i)),
    ]);
    return { ...observation, requests: Object.fromEntries(requests) };
  });
  return { ...run, observations };
}

/** The hosts that have received a request that may be a query. */
export function queriedHosts(runs: readonly Run[]): string[] {
  const observations = runs.flatMap((run) => run.observations);
  return [...new Set(observations.flatMap(({ queries = {} }) => Object.keys(queries)))].sort();
}
