import { readFileSync, writeFileSync } from 'node:fs';

export const REAL_FILE_SYSTEMS = ['ext4', 'xfs', 'btrfs'] as const;

export type RealFileSystem = (typeof REAL_FILE_SYSTEMS)[number];

/** What each real file system did with a sequence: its state after the power loss, or the results of the steps on a full disk. */
export type Observation = { readonly sequence: string } & Readonly<Record<RealFileSystem, string>>;

export type Table = 'crashes' | 'full';

const SEPARATOR = ' | ';

/** Replaces a cell that equals the one to its left. */
const DITTO = '"';

const fileOf = (table: Table) => new URL(`${table}.txt`, import.meta.url);

export function readObservations(table: Table): Observation[] {
  const lines = readFileSync(fileOf(table), 'utf8').split('\n');
  return lines
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => {
      const cells = line.split(SEPARATOR);
      for (const [i, cell] of cells.entries()) if (cell === DITTO) cells[i] = cells[i - 1]!;
      const [sequence, ext4, xfs, btrfs] = cells as [string, string, string, string];
      return { sequence, ext4, xfs, btrfs };
    });
}

/** Adds observations to a table. Earlier ones stay, because a rare outcome of a race may not occur again. */
export function addObservations(table: Table, heading: string, observations: readonly Observation[]): void {
  const lines = [...readObservations(table), ...observations].map(({ sequence, ext4, xfs, btrfs }) =>
    [sequence, ext4, xfs === ext4 ? DITTO : xfs, btrfs === xfs ? DITTO : btrfs].join(SEPARATOR),
  );
  const columns = ['sequence', ...REAL_FILE_SYSTEMS].join(SEPARATOR);
  writeFileSync(fileOf(table), [`# ${heading}`, `# ${columns}`, ...new Set(lines), ''].join('\n'));
}
