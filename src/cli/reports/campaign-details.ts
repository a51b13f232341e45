// The details of a campaign that `--json` and its page show, and its summary does not.
import { counted, grouped } from '../../core/text/counts.ts';
import { remarkLines } from '../../report/blind-spots.ts';
import type { Tally } from '../../search/campaign/tally.ts';

interface Avoided {
  readonly name: string;
  readonly avoidedIn: number;
  readonly usedIn: number;
  readonly findings: readonly string[];
}

/** How much of a server's API the workload `compare` has used. */
export interface ApiCoverage {
  readonly commands: number;
  readonly succeeded: number;
  readonly neverSucceeded: readonly string[];
}

/** Returns undefined if the system has not run that workload. */
export function apiCoverageOf({ commands }: Tally, system: string): ApiCoverage | undefined {
  const use = commands.get(system);
  if (use === undefined) return undefined;
  const neverSucceeded = [...use.keys()].filter((name) => !use.get(name));
  return { commands: use.size, succeeded: use.size - neverSucceeded.length, neverSucceeded };
}

/** The ingredients that a general campaign has avoided, the most often avoided first. */
export function avoidedIn({ draws, findings }: Tally): Avoided[] {
  return [...draws.avoided]
    .map(([name, { runs, causes }]) => ({
      name,
      avoidedIn: runs,
      usedIn: draws.used.get(name) ?? 0,
      findings: [...new Set([...causes].map((id) => findings.of(id)?.id ?? id))],
    }))
    .sort((a, b) => b.avoidedIn - a.avoidedIn);
}

/** Describes the details, one per line. The pairs of faults are only counted. */
export function detailLines(tally: Tally): string[] {
  const { draws, plan, native, blindSpots } = tally;
  const pairs = plan && draws.pairsIn(plan);
  const { runs, requests, checks } = native.counts;
  return [
    ...(pairs === undefined || pairs.neverMet.length === 0
      ? []
      : [
          `${pairs.neverMet.length} of ${counted(pairs.possible, 'pair')} of faults never shared a run; --json lists them`,
        ]),
    ...avoidedIn(tally).map(
      ({ name, avoidedIn, usedIn, findings }) =>
        `${name}: left out of ${counted(avoidedIn, 'run')} because of ${findings.join(', ')}, used in ${usedIn}`,
    ),
    ...(runs === 0
      ? []
      : [`${counted(runs, 'native run')}: ${counted(requests, 'request')} and ${counted(checks, 'check')}`]),
    ...[...tally.commands.keys()].map((system) => {
      const { commands, succeeded, neverSucceeded } = apiCoverageOf(tally, system)!;
      const rest = neverSucceeded.length > 0 ? `; never succeeded: ${neverSucceeded.join(', ')}` : '';
      return `${system}: ${grouped(succeeded)} of ${counted(commands, 'command')} succeeded at least once${rest}`;
    }),
    ...remarkLines({
      closedGaps: [...tally.tests.values()].flatMap((test) => test.blindSpots.closedGaps),
      excusedExits: blindSpots.excusedExits,
    }),
  ];
}
