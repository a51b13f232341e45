import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { formatTime } from '../history/describe.ts';
import { operationsByKey } from '../history/operations.ts';
import { requireNoOptions } from '../known-options.ts';
import { quantiles } from '../structures/quantiles.ts';
import { elementStatus, followElements, staleLatency } from './set-elements.ts';

/**
 * Measures how long reads can miss an element of a set after it was added (the stable latencies of Jepsen's
 * `set-full`). Always valid.
 */
export function spreading(options?: never): Checker {
  requireNoOptions('spreading', options);
  return {
    name: 'spreading',
    about: 'how long reads miss an element after it was added; always valid',
    covers: [],
    check: measureSpreading,
  };
}

function measureSpreading(history: History): Verdict {
  const latencies = [...operationsByKey(history, ['add', 'read'])].flatMap(([, ops]) =>
    followElements(history, ops)
      .filter((element) => elementStatus(element) === 'stable')
      .map(staleLatency),
  );
  const latency = quantiles(latencies);
  const notes =
    latency === null
      ? ['no element was seen everywhere']
      : [
          `an element could be missed for ${formatTime(Math.round(latency.median / 1e6) * 1e6)} (median) to ` +
            `${formatTime(Math.round(latency.max / 1e6) * 1e6)} (longest) after it was acknowledged`,
        ];
  return {
    checker: 'spreading',
    valid: true,
    anomalies: [],
    vacuous: [],
    notes,
    counts: { elements: latencies.length },
    details: { latency: latency },
  };
}
