import { blindSpot, blindSpotVerdictFields } from '../../../checkers/blind-spot.ts';
import type { Verdict } from '../../../checkers/checker.ts';
import { escapeVerdict } from '../../../checkers/compose.ts';
import { formatTime } from '../../../checkers/history/describe.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE } from '../../../histories/op.ts';
import type { FileRanges } from '../../core/faults/storage/disk-event.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import type { CrashPoint } from '../../core/world/crash-points.ts';
import type { CrashTrial, SearchResult } from './search.ts';

/** The checker's name in the verdict of a search. */
export const CRASH_POINTS = 'crash-points';

/** Maximum number of files or ranges that a message lists. */
const MAX_NAMED = 3;

/** Builds the verdict of a search, which is added to the verdicts of the reported run. `history` is the failing run's history. */
export function verdictOf(search: SearchResult<CrashTrial>, history?: History): Verdict {
  const { points, states, results, failure, reached } = search;
  const counts = { points: points.length, states, ...results };
  const verdict = (more: Pick<Verdict, 'valid'> & Partial<Verdict>) =>
    escapeVerdict({ checker: CRASH_POINTS, anomalies: [], counts, vacuous: [], ...more });
  if (failure !== undefined) {
    const { point, spec, trial } = failure;
    const valid = trial?.outcome.valid === false ? false : 'unknown';
    if (point === undefined)
      return verdict({
        valid: 'unknown',
        reason: 'the search stopped, because the test fails even without an injected crash',
      });
    const fileSystem = spec.fileSystem === undefined ? '' : ` (${spec.fileSystem})`;
    const where = `${point.host} ${point.isKill ? 'is killed' : 'loses power'} ${point.when}${callerOf(point)}, at ${formatTime(point.time)}${fileSystem}`;
    const state = `${where}${history === undefined || point.isKill ? '' : `; ${lossIn(history)}`}`;
    const progressNote = `${grouped(results.recovered)} of ${counted(states, 'crash state')} recovered`;
    return valid === false
      ? verdict({ valid, notes: [`a crash state does not recover: ${state}`, `${progressNote} before it`] })
      : verdict({ valid, reason: `a crash state has no verdict: ${state}`, notes: [progressNote] });
  }
  if (search.doubt !== undefined) return verdict({ valid: 'unknown', reason: search.doubt });
  if (points.length === 0)
    return verdict({
      valid: 'unknown',
      reason:
        'there is no crash point: the test must call losePower(), or faults(...) with a disk nemesis that cuts the power, or with kill on a host that calls another',
    });
  if (!points.some(({ usesDisk, address }) => usesDisk || 'on' in address))
    return verdict({
      valid: 'unknown',
      reason: `there is no crash point: ${hostsOf(points)} changed no file`,
    });
  const vacuous = gapsOf(search);
  if (results.recovered === 0)
    return verdict({ valid: 'unknown', reason: `no crash state was checked: ${vacuous.join('; ')}` });
  const partialSummary = `${grouped(results.recovered)} of ${counted(states, 'crash state')} recover`;
  const fullSummary =
    states === 1 ? 'the only crash state recovers' : `all ${grouped(states)} crash states recover`;
  const where = `${counted(points.length, 'crash point')} on ${hostsOf(points)}`;
  return verdict({
    valid: true,
    notes: [`${vacuous.length === 0 ? fullSummary : partialSummary} (${where})`],
    ...blindSpotVerdictFields(vacuous.map((gap) => blindSpot('untried-crash-points', gap))),
    reached,
  });
}

/** The reasons why a search that found nothing has not checked every state. */
function gapsOf({
  points,
  sites,
  states,
  results,
  limit,
  isCut,
  isStopped,
}: SearchResult<CrashTrial>): string[] {
  const { recovered, interrupted, premature } = results;
  const untried = states - recovered - interrupted - premature;
  const bounded = points.filter(({ isBounded }) => isBounded).length;
  const statesWere = (n: number) => `${counted(n, 'crash state')} ${n === 1 ? 'was' : 'were'}`;
  return [
    isStopped === true && `${statesWere(untried)} not tried: the search was stopped; raise its budget`,
    untried > 0 &&
      !isStopped &&
      `${statesWere(untried)} not tried: the limit is ${grouped(limit)}, which covers ${grouped(sites.crashed)} of ${counted(sites.reached, 'site')}; raise it, or shorten the test`,
    interrupted > 0 &&
      `${statesWere(interrupted)} not checked: the crash interrupted an operation, and the test ended there; catch the error, or use record(...)`,
    premature > 0 &&
      `${statesWere(premature)} not checked: the test fails at every crash point up to there, so it may expect work that the crash prevented; assert only on acknowledged operations`,
    bounded > 0 &&
      `at ${counted(bounded, 'crash point')} the disk allows too many states to try them all; a sample was tried`,
    isCut && 'the test has too many crash points to list; the later ones were left out',
  ].filter((gap) => gap !== false);
}

/** Names the functions that made the call, if the program has symbols. */
function callerOf({ site }: CrashPoint): string {
  return site?.callers?.length ? ` in ${site.callers.join(' < ')}` : '';
}

function hostsOf(points: readonly CrashPoint[]): string {
  return [...new Set(points.map(({ host }) => host))].sort().join(', ');
}

/** Describes the data that the crash of a run destroyed. */
function lossIn(history: History): string {
  let lost: readonly FileRanges[] = [];
  for (let i = 0; i < history.length; i++) {
    if (history.type[i] !== INVOKE || history.fName(i) !== 'disk/lose-unsynced' || history.pair[i]! < 0)
      continue;
    if ((history.value(i) as { readonly state?: number }).state === undefined) continue;
    const outcomes = [history.value(history.pair[i]!)].flat() as readonly ({
      readonly lost?: readonly FileRanges[];
    } | null)[];
    lost = outcomes.flatMap((outcome) => outcome?.lost ?? []);
  }
  return lost.length === 0 ? 'no data is lost' : `lost: ${listed(lost.map(lossOf), '; ')}`;
}

function lossOf({ file, ranges }: FileRanges): string {
  if (ranges.length === 0) return `the name or size of ${file}`;
  return `bytes ${listed(
    ranges.map(([from, to]) => `${from}-${to - 1}`),
    ', ',
  )} of ${file}`;
}

function listed(items: readonly string[], separator: string): string {
  const more = items.length - MAX_NAMED;
  return `${items.slice(0, MAX_NAMED).join(separator)}${more > 0 ? ` and ${more} more` : ''}`;
}
