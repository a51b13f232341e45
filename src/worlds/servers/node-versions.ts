import type { VersionChange } from '../../../histories/maintenance-events.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { NodeLocation, ServerProcess } from '../../core/world/process-deployment.ts';
import { STOP_SIGNALS } from '../../core/world/stop-rules.ts';
import { CURRENT, inVersion, PREVIOUS, type Version } from '../../core/world/versions.ts';
import type { UnexpectedExit } from './unexpected-exit.ts';

/** Tracks the version that each node runs, and the version of its next start. */
export class NodeVersions {
  onChange: ((node: NodeId, change: VersionChange) => void) | undefined;
  /** Called when a node starts in its former version, because of `needsCleanStop`. */
  onRevert: ((node: NodeId) => void) | undefined;
  /** See `UpgradeRules`. */
  needsCleanStop = false;
  /** Whether the final step of the upgrade has begun. */
  isFinal = false;
  /** The nodes whose processes are in a graceful shutdown or have completed it, and the nodes without data. */
  readonly clean = new Set<NodeId>();
  /** The nodes that have been ready since their last start. */
  readonly served = new Set<NodeId>();
  private readonly tested: readonly NodeLocation[];
  private known: readonly Version[] | undefined;
  private readonly selected = new Map<NodeId, Version | undefined>();
  private readonly started = new Map<NodeId, Version | undefined>();

  /** `tested` omits dependencies, which never run the previous release. */
  constructor(tested: readonly NodeLocation[]) {
    this.tested = tested;
  }

  /** False in a run without upgrades. */
  get areLocated(): boolean {
    return this.known !== undefined;
  }

  /** Whether all nodes have been upgraded from the previous release. */
  get isComplete(): boolean {
    return this.tested.every(({ id }) => this.selected.get(id)?.name === CURRENT);
  }

  /** Whether all nodes have started in the version of an upgrade, and will keep it. */
  get haveAllStarted(): boolean {
    return this.tested.every(
      ({ id }) => this.isUpgraded(id) && this.started.get(id)?.name === this.selectedFor(id),
    );
  }

  /** Must precede the first start. */
  install(versions: readonly Version[] | undefined): void {
    this.known = versions;
    const previous = versions?.find(({ name }) => name === PREVIOUS);
    if (previous !== undefined) for (const { id } of this.tested) this.selected.set(id, previous);
  }

  /** The version of the node's next start. Undefined for the commands as the module declares them. */
  of(node: NodeId): Version | undefined {
    return (this.mustKeep(node) ? this.started : this.selected).get(node);
  }

  /** The name of the version that a node has, or is about to get. */
  selectedFor(node: NodeId): string | undefined {
    return this.selected.get(node)?.name;
  }

  isUpgraded(node: NodeId): boolean {
    return (this.selectedFor(node) ?? PREVIOUS) !== PREVIOUS;
  }

  /** Whether a node must start in its former version once more. */
  mustKeep(node: NodeId): boolean {
    if (!this.needsCleanStop || !this.started.has(node) || this.clean.has(node)) return false;
    return this.started.get(node)?.name !== this.selectedFor(node);
  }

  /** A JVM reports the stop signal after a clean shutdown too. But a server that is still starting may have no handler for it yet. */
  noteRequestedExit(node: NodeId, { code, signal }: UnexpectedExit): void {
    const isSignalled = Object.entries(STOP_SIGNALS).some(([name, n]) => signal === name || code === 128 + n);
    if (code !== 0 && !(isSignalled && this.served.has(node))) this.clean.delete(node);
  }

  has(name: string): boolean {
    return this.known?.some((version) => version.name === name) ?? false;
  }

  select(node: NodeId, name: string): void {
    const version = this.known?.find((other) => other.name === name);
    if (version === undefined && (name === PREVIOUS || name === CURRENT))
      throw new Error(`the version "${name}" needs --upgrade-from`);
    if (this.isFinal && name !== this.selectedFor(node))
      throw new Error('invalid step: no version may change after upgrade.finalize');
    // A user's nemesis may name a directory that was unknown before the run. Nothing shows that its code differs.
    this.selected.set(node, version ?? { name, directory: name, paths: [], unchanged: [node] });
  }

  /** The nodes that must run this version first. Roles are upgraded in their declared order, and rolled back in reverse. */
  awaitedBy({ role }: NodeLocation, name: string): NodeId[] {
    if (name !== CURRENT && name !== PREVIOUS) return [];
    const order = name === CURRENT ? this.tested : this.tested.toReversed();
    const earlier = order.slice(
      0,
      order.findIndex((other) => other.role === role),
    );
    return earlier.map(({ id }) => id).filter((id) => this.selected.get(id)?.name !== name);
  }

  noteStart(node: NodeId): void {
    if (this.mustKeep(node)) {
      this.selected.set(node, this.started.get(node));
      this.onRevert?.(node);
    }
    this.clean.delete(node);
    this.served.delete(node);
    const [before, now] = [this.started.get(node), this.selected.get(node)];
    const isFirst = !this.started.has(node);
    this.started.set(node, now);
    if (isFirst || !this.areLocated || now === undefined || now.name === before?.name) return;
    const isLikeCurrent = (version: Version | undefined): boolean =>
      version?.directory === undefined || version.unchanged.includes(node);
    const isUnchanged = isLikeCurrent(before) && isLikeCurrent(now);
    this.onChange?.(node, { version: now.name, ...(isUnchanged && { isUnchanged }) });
  }
}

/** Makes a process or a command use the files of a version. */
export function launchedIn<T extends Omit<ServerProcess, 'name'>>(
  version: Version | undefined,
  launch: T,
): T {
  if (version?.directory === undefined) return launch;
  const { command, env, folder } = launch;
  const replace = (text: unknown): string => inVersion(version, String(text));
  return {
    ...launch,
    command: command.map(replace),
    ...(env && {
      env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, replace(value)])),
    }),
    ...(folder && { folder: replace(folder) }),
    installedIn: version.directory,
  };
}
