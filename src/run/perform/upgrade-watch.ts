import { realpathSync, statSync } from 'node:fs';
import { relative } from 'node:path';
import { blindSpot, blindSpotVerdictFields } from '../../../checkers/blind-spot.ts';
import type { Verdict } from '../../../checkers/checker.ts';
import { list } from '../../../checkers/history/describe.ts';
import { VERSION_CHANGED, VERSION_READY, type VersionChange } from '../../../histories/maintenance-events.ts';
import type { Op } from '../../../histories/op.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { fileHash } from '../../core/runtime/file-hash.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import { inQuotes } from '../../core/text/in-quotes.ts';
import { nodesIn, testedGroupsIn } from '../../core/world/topology.ts';
import type { World } from '../../core/world/world.ts';
import { bypassedBy, filesDiffer, foreignPackageIn } from '../../worlds/local/programs/counterparts.ts';
import type { Monitor } from './monitor.ts';

type OpenedFiles = (node: NodeId) => string[];

const UNVERIFIED = 'in real time, Momus cannot verify which code the nodes run; use --world virtual';

/** Verifies an upgrade by the files that the nodes open, since a wrapper or a search path may lead both versions to the same code. */
export function upgradeWatch(test: SystemTest, { health }: World): Monitor {
  if (health?.openedFiles) return new UpgradeWatch(test, health.openedFiles);
  return test.spec.upgradeFrom === undefined ? {} : { verdicts: () => [verdictWith([UNVERIFIED])] };
}

class UpgradeWatch implements Monitor {
  private readonly test: SystemTest;
  private readonly openedFiles: OpenedFiles;
  /** How many files each node had opened before it changed its version. */
  private readonly oldCounts = new Map<NodeId, number>();
  private readonly changes = new Map<NodeId, VersionChange>();
  private readonly upgraded = new Set<NodeId>();

  constructor(test: SystemTest, openedFiles: OpenedFiles) {
    this.test = test;
    this.openedFiles = openedFiles;
  }

  onReady(): void {
    for (const node of nodesIn(testedGroupsIn(this.test.topology))) this.noteOldFiles(node);
  }

  onEvent({ process, type, f, node, value }: Op): void {
    if (process !== 'nemesis') return;
    if (f === 'maintenance/upgrade' && type === 'invoke') this.noteOldFiles((value as { node: NodeId }).node);
    if (f === VERSION_CHANGED) this.changes.set(node!, value as VersionChange);
    if (f === VERSION_READY) this.upgraded.add(node!);
  }

  verdicts(): Verdict[] {
    if (this.changes.size === 0) return [];
    const same = [...this.upgraded].filter((node) => !this.hasOpenedNewCode(node)).sort();
    const bypasses = this.bypasses();
    const hasAllGroups = testedGroupsIn(this.test.topology).every(({ nodes }) =>
      nodes.some((node) => same.includes(node)),
    );
    if (hasAllGroups && same.length === this.upgraded.size) {
      const reason = [`the upgrade changed nothing: ${sameCodeText(same)}`, ...bypasses].join('; ');
      return [{ ...verdictWith([]), valid: 'unknown', reason }];
    }
    // The other nodes already have a blind spot.
    const unexpected = same.filter((node) => !this.changes.get(node)!.isUnchanged);
    const texts = [...(unexpected.length > 0 ? [sameCodeText(unexpected)] : []), ...bypasses];
    return texts.length === 0 ? [] : [verdictWith(texts)];
  }

  private noteOldFiles(node: NodeId): void {
    if (!this.changes.has(node)) this.oldCounts.set(node, this.openedFiles(node).length);
  }

  private oldFilesOf(node: NodeId): string[] {
    return existing(this.openedFiles(node).slice(0, this.oldCounts.get(node)));
  }

  private hasOpenedNewCode(node: NodeId): boolean {
    const old = new Map(this.oldFilesOf(node).map((file) => [fileHash(file), file]));
    return existing(this.openedFiles(node).slice(this.oldCounts.get(node))).some((file) => {
      const twin = old.get(fileHash(file));
      return twin === undefined || filesDiffer(file, twin);
    });
  }

  /** Names the first file or package of the previous release in whose place a node has run other code. */
  private bypasses(): string[] {
    const { upgradeFrom } = this.test.spec;
    if (upgradeFrom === undefined) return [];
    const release = realpathSync(upgradeFrom);
    const old = new Set([...this.oldCounts.keys()].flatMap((node) => this.oldFilesOf(node)));
    const foreign = foreignPackageIn(old, release);
    if (foreign !== undefined)
      return [
        `the previous release loaded the package ${inQuotes(foreign)} from outside its directory; install its own dependencies there`,
      ];
    const bypassed = [...old]
      .flatMap((file) => bypassedBy(file, release) ?? [])
      .find((file) => !old.has(file));
    if (bypassed === undefined) return [];
    return [
      `the previous release did not run its own ${inQuotes(relative(release, bypassed))}, but a copy outside its directory; look for a symlink, or an absolute path in a wrapper or a configuration file`,
    ];
  }
}

/** A search of the PATH also tries files that do not exist. */
function existing(files: readonly string[]): string[] {
  return files.flatMap((file) => {
    try {
      return statSync(file).isFile() ? realpathSync(file) : [];
    } catch {
      return [];
    }
  });
}

function sameCodeText(nodes: readonly NodeId[]): string {
  return `${list(nodes)} ran the same code in both versions`;
}

function verdictWith(texts: readonly string[]): Verdict {
  const spots = texts.map((text) => blindSpot('ineffective-fault:maintenance/upgrade/code', text));
  return { checker: 'upgrade', valid: true, anomalies: [], counts: {}, ...blindSpotVerdictFields(spots) };
}
