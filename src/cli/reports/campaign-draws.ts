import type { Cell } from '../../core/spec/campaign/campaign.ts';
import { counted } from '../../core/text/counts.ts';
import type { DrawTally } from '../../run/campaign/general/draw-tally.ts';

const MAX_PAIRS = 12;

/** Says how a general campaign has spent its time, and what it has left out. */
export function drawLines(draws: DrawTally, cells: readonly Cell[]): string[] {
  if (draws.time.runs === 0) return [];
  const { runs, replication, native, repeats } = draws.time;
  const shares = Object.entries({
    'replication faults': replication,
    'native runs': native,
    'repeated failures': repeats,
  })
    .filter(([, time]) => time > 0)
    .map(([name, time]) => `${Math.round((100 * time) / runs)}% ${name}`);
  const { possible, neverMet } = draws.pairsIn(cells);
  const more =
    neverMet.length > MAX_PAIRS ? [`and ${neverMet.length - MAX_PAIRS} more, which --json lists`] : [];
  const missing =
    neverMet.length === 0 ? '' : `; never met: ${[...neverMet.slice(0, MAX_PAIRS), ...more].join(', ')}`;
  return [
    ...(shares.length > 0 ? [`time of the runs: ${shares.join(', ')}`] : []),
    `families of faults: ${possible - neverMet.length} of ${counted(possible, 'pair')} met${missing}`,
  ];
}

/** The fields of `--json` for a general campaign. They describe the whole campaign. */
export function drawFields(draws: DrawTally, cells: readonly Cell[]): object {
  return { time: draws.time, pairs: draws.pairsIn(cells) };
}
