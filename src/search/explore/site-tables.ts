import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import { isOfRecovery, RECOVERIES_NEMESIS, recoveryOf } from '../../core/world/recovery-steps.ts';
import {
  groupKeysOf,
  isRare,
  parseSite,
  SITE_FAULTS,
  SITES_NEMESIS,
  type SiteIdentity,
  type SiteVisits,
  type TriedSites,
  trialsByKind,
} from '../../core/world/sites.ts';
import { SiteFile } from '../../store/site-file.ts';
import { median } from '../median.ts';

/** A site is forgotten after this many campaigns that have not reached it, as after a new build of the server. */
const MAX_IDLE = 10;

/** Maximum number of sites tracked. A program that generates file names could otherwise have unlimited sites. */
const MAX_SITES = 5_000;

/** How often tables are written while a campaign runs, ms. */
const SAVE_INTERVAL = 10_000;

/** How well a search has covered the fault sites that it reached. `trials` includes earlier campaigns. */
export interface SiteCoverage {
  readonly reached: number;
  /** The number of sites at which a kill or a power loss has struck. */
  readonly crashed: number;
  readonly trials: number;
  /** The names of the sites without such a crash, in the order in which the `sites` nemesis prefers them. */
  readonly untried: readonly string[];
  /** When the campaign last discovered a new site, in ms since its start. 0 if it never did. */
  readonly lastNew: number;
  /** The file that holds the table, if it is stored. */
  readonly file: string | undefined;
  /** The steps of recoveries that the `recoveries` nemesis has listed, and those at which a fault has struck. */
  readonly steps?: { readonly reached: number; readonly tried: number; readonly recoveries: number };
}

interface Row {
  site: SiteIdentity;
  /** One count for each of `SITE_FAULTS`. */
  readonly trials: number[];
  /** The number of runs that have reached the site. */
  runs: number;
  /** The number of consecutive campaigns that have not. */
  idle: number;
}

interface Table {
  readonly file: SiteFile | undefined;
  /** By the name of the site. */
  readonly sites: Map<string, Row>;
  lastNew: number;
  isChanged: boolean;
}

/** Counts the faults that a search has tried at each site of each program. With a store, the counts persist for later campaigns. */
export class SiteTables {
  private readonly store: string | undefined;
  private readonly tables = new Map<string, Table>();
  private savedAt = 0;

  constructor(store?: string) {
    this.store = store;
  }

  /** Adds the trial counts to a spec as `triedSites`, if its run may inject faults at sites or at the steps of recoveries. */
  inform(spec: TestSpec): TestSpec {
    const has = (nemesis: string) => spec.nemeses.some(({ name }) => name === nemesis);
    const rowsOf = (isStep: boolean) =>
      [...this.tableOf(spec).sites.values()].filter(({ site }) => isOfRecovery(site) === isStep);
    const triedSites = {
      ...((isFunctionTest(spec) || has(SITES_NEMESIS)) && trialsAtSites(rowsOf(false))),
      ...(has(RECOVERIES_NEMESIS) && trialsAtSteps(rowsOf(true))),
    };
    return Object.keys(triedSites).length === 0 ? spec : { ...spec, triedSites };
  }

  /** Records the sites that a run visited. `at` is when the run ended, in ms since the campaign began. */
  add(spec: TestSpec, visits: SiteVisits, at = 0): void {
    const table = this.tableOf(spec);
    for (const { site, trials } of visits) {
      if (!table.sites.has(site.name) && (table.sites.size < MAX_SITES || isOfRecovery(site))) {
        table.sites.set(site.name, { site, trials: SITE_FAULTS.map(() => 0), runs: 0, idle: 0 });
        if (!isOfRecovery(site)) table.lastNew = at;
      }
      const row = table.sites.get(site.name);
      if (row === undefined) continue;
      // Tables of earlier releases have no origins.
      row.site = site;
      row.idle = 0;
      row.runs++;
      for (const i of row.trials.keys()) row.trials[i]! += trials[i] ?? 0;
    }
    table.isChanged = true;
    if (at - this.savedAt < SAVE_INTERVAL) return;
    this.savedAt = at;
    this.save();
  }

  save(): void {
    for (const table of this.tables.values()) {
      if (!table.isChanged) continue;
      const stored = [...table.sites].map(
        ([name, { site, trials, runs, idle }]) =>
          [name, { trials: trialsByKind(trials), runs, idle, origin: site.origin }] as const,
      );
      table.file?.write(Object.fromEntries(stored.sort(([a], [b]) => (a < b ? -1 : 1))));
      table.isChanged = false;
    }
  }

  /** Summarizes the site coverage of a program. Returns undefined if none of its runs has watched sites. */
  coverageOf(spec: TestSpec): SiteCoverage | undefined {
    const table = this.tables.get(tableName(spec));
    const rows = [...(table?.sites.values() ?? [])].filter(({ idle }) => idle === 0);
    if (table === undefined || rows.length === 0) return undefined;
    const reached = rows.filter(({ site }) => !isOfRecovery(site));
    const steps = rows.filter(({ site }) => recoveryOf(site) !== undefined);
    const untried = untriedInOrder(reached);
    return {
      reached: reached.length,
      crashed: reached.length - untried.length,
      trials: reached.flatMap(({ trials }) => trials).reduce((sum, count) => sum + count, 0),
      untried,
      lastNew: table.lastNew,
      file: table.file?.path,
      ...(steps.length > 0 && {
        steps: {
          reached: steps.length,
          tried: steps.filter(({ trials }) => trials.some((count) => count > 0)).length,
          recoveries: new Set(steps.map(({ site }) => recoveryOf(site))).size,
        },
      }),
    };
  }

  private tableOf(spec: TestSpec): Table {
    const name = tableName(spec);
    let table = this.tables.get(name);
    if (table === undefined) {
      const file = this.store === undefined ? undefined : new SiteFile(this.store, name);
      table = { file, sites: new Map(), lastNew: 0, isChanged: false };
      for (const [stored, { trials, runs, idle, origin }] of Object.entries(file?.read() ?? {})) {
        const row = {
          site: { ...parseSite(stored), origin },
          trials: SITE_FAULTS.map((kind) => trials[kind] ?? 0),
          runs,
        };
        if (idle < MAX_IDLE) table.sites.set(stored, { ...row, idle: idle + 1 });
      }
      this.tables.set(name, table);
    }
    return table;
  }
}

function trialsAtSites(rows: readonly Row[]): TriedSites {
  const mostRuns = Math.max(...rows.map(({ runs }) => runs));
  const scale = scaleOf(rows);
  const triedSites: Record<string, string> = {};
  const groups = new Map<string, readonly number[]>();
  for (const { site, trials, runs } of rows) {
    triedSites[site.id] = digitsOf(trials, scale) + (isRare(runs, mostRuns) ? 'r' : '');
    for (const key of groupKeysOf(site).concat(site.origin?.line ?? []))
      groups.set(
        key,
        trials.map((count, i) => Math.sign(count) + (groups.get(key)?.[i] ?? 0)),
      );
  }
  for (const [key, counts] of groups)
    if (counts.some((count) => count > 0)) triedSites[key] = digitsOf(counts);
  return triedSites;
}

function trialsAtSteps(rows: readonly Row[]): TriedSites {
  const scale = scaleOf(rows);
  return Object.fromEntries(rows.map(({ site, trials }) => [site.id, digitsOf(trials, scale)]));
}

/** Each count becomes one digit. Long campaigns scale the trials down, since only their relative sizes matter. */
function scaleOf(rows: readonly Row[]): number {
  const mostTrials = rows.map(({ trials }) => Math.max(...trials));
  return Math.max(1, median(mostTrials.filter((count) => count > 0)) / 2);
}

function digitsOf(counts: readonly number[], divisor = 1): string {
  return counts.map((count) => Math.min(9, Math.ceil(count / divisor))).join('');
}

/** Names the sites without a crash: one site for each untried source line, then the other call stacks, and then the same for dependencies. */
function untriedInOrder(rows: readonly Row[]): string[] {
  const lineOf = ({ origin, id }: SiteIdentity) => origin?.line ?? id;
  const isCrashed = ({ trials: [kills, losses] }: Row) => kills !== 0 || losses !== 0;
  const seenLines = new Set(rows.filter(isCrashed).map(({ site }) => lineOf(site)));
  const ranks: string[][] = [[], [], [], []];
  const untried = rows.filter((row) => !isCrashed(row)).map(({ site }) => site);
  for (const site of untried.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    ranks[(site.origin?.isDependency ? 2 : 0) + (seenLines.has(lineOf(site)) ? 1 : 0)]!.push(site.name);
    seenLines.add(lineOf(site));
  }
  return ranks.flat();
}

/** Names a spec's table. All workloads and variants of a server share one. Each version, seeded bug and function test has its own. */
function tableName(spec: TestSpec): string {
  const { system, systemParameters, bugs, workload } = spec;
  const qualifiers = [systemParameters.version || [], bugs, isFunctionTest(spec) ? workload : []].flat();
  const name = basename(system).replace(/[^\w.-]+/g, '-');
  return qualifiers.length === 0
    ? name
    : `${name}-${createHash('sha256').update(JSON.stringify(qualifiers)).digest('hex').slice(0, 6)}`;
}
