import { nameHash } from '../coverage/feature-hash.ts';
import type { FaultKind, NodeId } from '../faults/fault.ts';
import type { Nanos } from './nanos.ts';
import { RECOVERIES_NEMESIS, type StepCounts } from './recovery-steps.ts';

/** The name of the nemesis that injects faults at sites. */
export const SITES_NEMESIS = 'sites';

/** Whether a nemesis reacts to what programs do, which only virtual time can show, and no log of the plan records. */
export function watchesPrograms(nemesis: string): boolean {
  return nemesis === SITES_NEMESIS || nemesis === RECOVERIES_NEMESIS;
}

/** The faults that are tried at each site, in the order of the digits in `TriedSites`. Append only, since stored specs depend on it. */
export const SITE_FAULTS = [
  'process/kill',
  'disk/lose-unsynced',
  'process/pause',
  'network/cut',
  'disk/eio',
  'disk/enospc',
] as const satisfies readonly FaultKind[];

export type SiteFault = (typeof SITE_FAULTS)[number];

/** The call that a program makes at a site. */
export interface Action {
  /** A system call or an event, such as `fsync`, `send` or `receive`. */
  readonly call: string;
  /** The pattern of its file, or the type of its message. */
  readonly target?: string | undefined;
  /** Up to two functions that made the call, innermost first, if the program has symbols. */
  readonly callers?: readonly string[] | undefined;
}

/** Where a traced program makes a call: the innermost frame outside the wrappers of system calls. */
export interface SiteOrigin {
  /** A hash of that frame's instruction, the call and its file. Sites with the same hash differ only in their context. */
  readonly line: string;
  /** Whether the code belongs to a standard library or a third-party module. */
  readonly isDependency: boolean;
}

/** Identifies a site across runs. */
export interface SiteIdentity extends Action {
  /** A hash of the call and its context. */
  readonly id: string;
  /** The action and the ID, as histories, scripts and site files store them: `fsync wal/#.wal in syncLog [1k3x9z]`. */
  readonly name: string;
  /** Only sites of traced programs have an origin. It is not part of the name. */
  readonly origin?: SiteOrigin | undefined;
}

/** A place in a program at which a fault can strike: a file operation, a send or a receive, with its calling context. */
export interface Site extends SiteIdentity {
  readonly isFile: boolean;
  /** Whether the thread can be held before the call. In simulated programs, a fault strikes just after the call. */
  readonly isTraced: boolean;
}

/** Returns true to hold the thread that has reached a site, so that a fault can strike there at once. */
export type SiteWatcher = (site: Site, node: NodeId, now: Nanos) => boolean;

/** The sites of a run in virtual time. */
export interface Sites {
  /** Calls the watcher at each site from now on. Returns a function that stops watching. */
  watch(watcher: SiteWatcher): () => void;
  /** Sets the function that is called while a thread is held. The thread continues unless that function injects a fault at its site. */
  onHold(wake: () => void): void;
  /** Counts a node's syncs, renames and sends in `counts`, until `stop` is called. */
  countSteps(node: NodeId): { readonly counts: StepCounts; stop(): void };
  /** Adds a site that a nemesis has identified to the run's visits, with a trial if `kind` is given. */
  note(site: SiteIdentity, kind?: SiteFault): void;
}

/**
 * The trials of earlier runs. Each value has one digit for each of `SITE_FAULTS`. For the ID of a site, the digit is the number of
 * trials, and `r` follows if the site is rare. For a key from `groupKeysOf` or an origin's `line`, it is the number of sites with a trial.
 */
export type TriedSites = Readonly<Record<string, string>>;

/** The sites that a run has reached, each with the number of trials of each of `SITE_FAULTS`. */
export type SiteVisits = readonly { readonly site: SiteIdentity; readonly trials: readonly number[] }[];

/** Names the counts of `SiteVisits` by their faults, and omits the zeros. */
export function trialsByKind(trials: readonly number[]): Record<string, number> {
  return Object.fromEntries(SITE_FAULTS.flatMap((kind, i) => (trials[i] ? [[kind, trials[i]]] : [])));
}

export function newSite(
  action: Action,
  hash: number,
  kind: Pick<Site, 'isFile' | 'isTraced' | 'origin'>,
): Site {
  const id = (hash >>> 0).toString(36);
  return { name: `${describeAction(action)} [${id}]`, id, ...action, ...kind };
}

export function describeAction({ call, target, callers = [] }: Action): string {
  const action = target === undefined ? call : `${call} ${target}`;
  return callers.length === 0 ? action : `${action} in ${callers.join(' < ')}`;
}

/** Reads the name of a site from a history or a site file. */
export function parseSite(name: string): SiteIdentity {
  const [, description = '', id = ''] = /^(.*?)(?: \[(\w+)\])?$/s.exec(name)!;
  const [, call = '', target, callers] = /^([^ ]*)(?: (.*?))??(?: in (.*))?$/s.exec(description)!;
  return { name, id, call, target, callers: callers?.split(' < ') };
}

/**
 * Whether a site or a coverage feature is rare: it was reached at most four times, or at most two thirds as often as the most frequent site. The `sites`
 * nemesis knows no frequencies during a run. It decides again in every replay, so another count changes what a seed does.
 */
export function isRare(count: number, mostFrequent = 0): boolean {
  return count <= 4 || 3 * count <= 2 * mostFrequent;
}

/** The sites as a nemesis sees them, with the trials of earlier runs. */
export interface NemesisSites extends Omit<Sites, 'onHold'> {
  readonly tried: TriedSites;
}

/** Builds the value of `NemesisOptions.sites`. */
export function sitesOf(
  { sites }: { readonly sites?: Sites },
  tried: TriedSites = {},
): NemesisSites | undefined {
  return (
    sites && {
      watch: (watcher) => sites.watch(watcher),
      countSteps: (node) => sites.countSteps(node),
      note: (site, kind) => sites.note(site, kind),
      tried,
    }
  );
}

/**
 * Returns the keys of the groups of sites that are similar to this one. For `fsync wal/#.wal in sync < save [1k3x9z]`, the groups are all
 * sites named `fsync wal/#.wal in sync < save`, all sites of `fsync #.wal in sync`, and those of any call on `#.wal in sync`.
 */
export function groupKeysOf(action: Action): readonly string[] {
  const callers = action.callers?.slice(0, 1) ?? [];
  const file = action.target?.replace(/(^| )\S*\//, '$1');
  const groups = [action, { call: action.call, target: file, callers }];
  if (callers.length > 0 && file && !/\s/.test(file)) groups.push({ call: file, callers });
  // Stored specs contain these keys.
  return groups.map((group, i) => `${i}-${(nameHash(describeAction(group)) >>> 0).toString(36)}`);
}

/** Whether a word of letters looks generated. It has mixed case, and either the length of mkstemp's suffix, or 8 or more letters that are not camel case. */
function isRandom(word: string): boolean {
  if (!/.[A-Z]/.test(word) || !/[a-z]/.test(word)) return false;
  return word.length === 6 || (word.length >= 8 && !/^.[a-z]+(?:[A-Z][a-z]{2,})+$/.test(word));
}

/** Returns the last two components of a path, without their generated parts: `/data/wal/000012.wal` gives `wal/#.wal`. */
export function filePattern(path: string): string {
  const parts = path.split('/').filter((part) => part !== '' && part !== '.');
  return maskGenerated(parts.slice(-2).join('/'));
}

/** Replaces each number, hash and random suffix with `#`. */
export function maskGenerated(text: string): string {
  return text
    .replace(/[a-zA-Z\d]+/g, (word) => {
      if (!/\d/.test(word)) return isRandom(word) ? '#' : word;
      const [, stem = ''] = /^([a-z]*[g-z][a-z]*)\d+$/.exec(word) ?? [];
      return `${stem}#`;
    })
    .replace(/#(?:[-_.]#)+/g, '#');
}
