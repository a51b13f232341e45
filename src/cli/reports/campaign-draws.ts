import type { Cell } from '../../core/spec/campaign/campaign.ts';
import { counted } from '../../core/text/counts.ts';
import { printable } from '../../core/text/in-quotes.ts';
import type { Tally } from '../../run/campaign/tally.ts';

const MAX_UNTESTED = 12;
const MAX_AVOIDED = 8;

interface Avoided {
  readonly name: string;
  readonly avoidedIn: number;
  readonly usedIn: number;
  readonly findings: readonly string[];
}

/** Says how a general campaign has spent its time, and what it has left out. */
export function drawLines(tally: Tally, cells: readonly Cell[]): string[] {
  const { draws } = tally;
  if (draws.time.runs === 0) return [];
  const { runs, replication, native, repeats } = draws.time;
  const shares = Object.entries({
    'replication faults': replication,
    'native runs': native,
    'repeated failures': repeats,
  })
    .filter(([, time]) => time > 0)
    .map(([name, time]) => `${Math.round((100 * time) / runs)}% ${name}`);
  const untested = draws.untestedIn(cells);
  const more =
    untested.length > MAX_UNTESTED ? [`and ${untested.length - MAX_UNTESTED} more, which --json lists`] : [];
  return [
    ...(shares.length > 0 ? [`time of the runs: ${shares.join(', ')}`] : []),
    untested.length === 0
      ? 'every kind of fault was tested'
      : `not tested: ${printable([...untested.slice(0, MAX_UNTESTED), ...more].join(', '))}`,
    ...avoidedLines(avoidedIn(tally)),
  ];
}

/** The fields of `--json` for a general campaign. They describe the whole campaign. */
export function drawFields(tally: Tally, cells: readonly Cell[]): Record<string, unknown> {
  const { draws } = tally;
  return {
    time: draws.time,
    untested: draws.untestedIn(cells),
    pairs: draws.pairsIn(cells),
    avoided: avoidedIn(tally),
  };
}

/** The most often avoided ingredient comes first. */
function avoidedIn({ draws, findings }: Tally): Avoided[] {
  return [...draws.avoided]
    .map(([name, { runs, causes }]) => ({
      name,
      avoidedIn: runs,
      usedIn: draws.used.get(name) ?? 0,
      findings: [...new Set([...causes].map((id) => findings.of(id)?.id ?? id))],
    }))
    .sort((a, b) => b.avoidedIn - a.avoidedIn);
}

function avoidedLines(all: readonly Avoided[]): string[] {
  if (all.length === 0) return [];
  const lines = all
    .slice(0, MAX_AVOIDED)
    .map(
      ({ name, avoidedIn, usedIn, findings }) =>
        `- ${printable(name)}: left out of ${counted(avoidedIn, 'run')}, used in ${usedIn} (${findings.join(', ')})`,
    );
  const more = all.length > lines.length ? [`and ${all.length - lines.length} more; --json lists all`] : [];
  return ['avoided because of repeated or known findings, and so tested less:', ...lines, ...more];
}
