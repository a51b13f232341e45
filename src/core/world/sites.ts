import { nameHash } from '../coverage/feature-hash.ts';
import type { FaultKind, NodeId } from '../faults/fault.ts';
import type { Nanos } from './nanos.ts';

/** The name of the nemesis that injects faults at sites. */
export const SITES_NEMESIS = 'sites';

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

/** A place in a program at which a fault can strike: a file operation, a send or a receive, with its calling context. */
export interface Site {
  /** The call, its file, the function if it is known, and the ID: `fsync wal/#.wal in syncLog [1k3x9z]`. */
  readonly name: string;
  readonly id: string;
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
}

/**
 * The trials of earlier runs. Each value has one digit for each of `SITE_FAULTS`. For the ID of a site, the digit is the number of
 * trials, and `r` follows if the site is rare. For a key from `groupKeysOf`, it is the number of sites with a trial.
 */
export type TriedSites = Readonly<Record<string, string>>;

/** The sites that a run has reached, by name, each with the number of trials of each of `SITE_FAULTS`. */
export type SiteVisits = Readonly<Record<string, readonly number[]>>;

/** Names the counts of `SiteVisits` by their faults, and omits the zeros. */
export function trialsByKind(trials: readonly number[]): Record<string, number> {
  return Object.fromEntries(SITE_FAULTS.flatMap((kind, i) => (trials[i] ? [[kind, trials[i]]] : [])));
}

export function newSite(description: string, hash: number, kind: Pick<Site, 'isFile' | 'isTraced'>): Site {
  const id = (hash >>> 0).toString(36);
  return { name: `${description} [${id}]`, id, ...kind };
}

/** Builds the value of `NemesisOptions.sites`. */
export function sitesOf({ sites }: { readonly sites?: Sites }, tried: TriedSites = {}) {
  return sites && { watch: (watcher: SiteWatcher) => sites.watch(watcher), tried };
}

/** Returns a site's name without its ID. */
export function describeSite(name: string): string {
  return name.replace(/ \[\w+\]$/, '');
}

export function siteIdOf(name: string): string {
  return name.slice(name.lastIndexOf('[') + 1, -1);
}

/**
 * Returns the keys of the groups of sites that are similar to this one. For `fsync wal/#.wal in sync < save [1k3x9z]`, the groups are all
 * sites named `fsync wal/#.wal in sync < save`, all sites of `fsync #.wal in sync`, and those of any call on `#.wal in sync`.
 */
export function groupKeysOf(name: string): readonly string[] {
  const description = describeSite(name);
  const operation = description.replace(/ < .*/, '').replace(/ \S*\//, ' ');
  const ofFunction = /^\S+ (\S+ in .*)/.exec(operation)?.slice(1) ?? [];
  return [description, operation, ...ofFunction].map(
    (text, i) => `${i}-${(nameHash(text) >>> 0).toString(36)}`,
  );
}

/** The system call of a traced site, or `send` or `receive`. */
export function callOf({ name }: Site): string {
  return name.slice(0, name.indexOf(' '));
}

/** Whether a word of letters looks generated. It has mixed case, and either the length of mkstemp's suffix, or 8 or more letters that are not camel case. */
function isRandom(word: string): boolean {
  if (!/.[A-Z]/.test(word) || !/[a-z]/.test(word)) return false;
  return word.length === 6 || (word.length >= 8 && !/^.[a-z]+(?:[A-Z][a-z]{2,})+$/.test(word));
}

/**
 * Returns the last two components of a path, with `#` for each number, hash and random suffix:
 * `/data/wal/000012.wal` gives `wal/#.wal`.
 */
export function filePattern(path: string): string {
  return path
    .split('/')
    .filter((part) => part !== '' && part !== '.')
    .slice(-2)
    .join('/')
    .replace(/[a-zA-Z\d]+/g, (word) => {
      if (!/\d/.test(word)) return isRandom(word) ? '#' : word;
      const [, stem = ''] = /^([a-z]*[g-z][a-z]*)\d+$/.exec(word) ?? [];
      return `${stem}#`;
    })
    .replace(/#(?:[-_.]#)+/g, '#');
}
