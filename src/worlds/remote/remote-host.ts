import { lookup } from 'node:dns/promises';
import { execa } from 'execa';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { probeScript, reversibleKillCheck, type Traits, traitsIn } from './probe.ts';
import { productionSign } from './production.ts';
import type { Remote, ServiceChange } from './reach/remote.ts';
import { quoted } from './reach/shell.ts';
import type { RemoteRun } from './remote-run.ts';
import { drySession, openSession, type Session } from './session.ts';

/** A connected host on which Momus can inject faults. All changes are undone when the connection ends. */
export class RemoteHost {
  readonly id: NodeId;
  readonly remote: Remote;
  readonly session: Session;
  traits: Traits;

  private constructor(id: NodeId, remote: Remote, session: Session, traits: Traits) {
    this.id = id;
    this.remote = remote;
    this.session = session;
    this.traits = traits;
  }

  /**
   * Connects to a host and probes its capabilities. Throws a `UsageError` if it is unreachable, or looks like
   * production and `run` does not allow that.
   */
  static async open(id: NodeId, remote: Remote, run: RemoteRun): Promise<RemoteHost> {
    if (!run.mayBeProduction) rejectProduction(id, remote, await namesOf(remote));
    if (run.isDry) {
      const { hostname, pathname } = new URL(remote.url);
      const address = remote.whyNoMachine === undefined ? hostname : pathname.slice(1) || hostname;
      return new RemoteHost(id, remote, drySession(id, remote, run.name), {
        address,
        entrance: DRY_SSH_CONNECTION,
        client: DRY_SSH_CONNECTION.client,
        lacks: {},
      });
    }
    // Include the host's ID, because the keepers of containers all run on one machine.
    const name = `${run.name}-${id.replace(/[^\w-]/g, (char) => `_${char.codePointAt(0)}_`)}`;
    const session = await openSession(remote, name).catch((cause) => {
      throw new UsageError(`${id}: ${cause.message}`, { cause });
    });
    try {
      const probed = traitsIn(await session.run(probeScript(remote)), remote);
      const traits = { ...probed, client: await clientAddressOf(remote, probed) };
      if (!run.mayBeProduction) rejectProduction(id, remote, [traits.address]);
      return new RemoteHost(id, remote, session, traits);
    } catch (cause) {
      await session.close();
      throw cause instanceof UsageError
        ? cause
        : new UsageError(`${id}: ${(cause as Error).message}`, { cause });
    }
  }

  /** Applies an action to all programs of the host. */
  async change(change: ServiceChange): Promise<void> {
    const undo = UNDONE_BY[change];
    const registerUndo = undo === undefined ? '' : `later ${undo} ${quoted(this.script(undo))}\n`;
    const obsoleteUndo = CANCELS_UNDO[change];
    // The host may have been replaced since it was probed.
    const guard = change === 'kill' ? `${reversibleKillCheck(this.remote)}\n` : '';
    await this.session.run(
      `${guard}${registerUndo}(${this.script(change)})${obsoleteUndo === undefined ? '' : ` && never ${obsoleteUndo}`}`,
    );
  }

  private script(change: ServiceChange): string {
    const script = this.remote.service[change];
    if (typeof script !== 'string') throw new Error(`${this.id}: ${script.why}`);
    return script;
  }
}

const UNDONE_BY: Readonly<Partial<Record<ServiceChange, ServiceChange>>> = { kill: 'start', pause: 'resume' };

/** The undo step that each action makes unnecessary. For example, killed programs need no resume. */
const CANCELS_UNDO: Readonly<Partial<Record<ServiceChange, ServiceChange>>> = {
  start: 'start',
  resume: 'resume',
  kill: 'resume',
};

/** A placeholder for the ssh connection in a dry run. */
const DRY_SSH_CONNECTION = { client: 'this-machine', port: '22' };

/**
 * Returns the source address of clients, as the host sees it. This is the ssh client's address, unless the URL has an
 * explicit `address`; then it comes from this machine's route to that address.
 */
async function clientAddressOf({ url }: Remote, { address, entrance }: Traits): Promise<string | undefined> {
  if (entrance !== undefined && !new URL(url).searchParams.has('address')) return entrance.client;
  const { stdout = '' } = await execa('ip', ['-o', 'route', 'get', address], { reject: false });
  return / src (\S+)/.exec(stdout)?.[1];
}

/** Collects the names and addresses by which this machine knows a host. */
async function namesOf({ url, names, whyNoMachine }: Remote): Promise<string[]> {
  const { stdout } = await execa('sh', ['-c', names], { reject: false });
  const printed = stdout.split(/\s+/).filter(Boolean);
  // A name that only a jump host can resolve has no address here.
  const resolved = await Promise.all(
    (whyNoMachine === undefined ? printed : []).map((name) => lookup(name, { all: true }).catch(() => [])),
  );
  return [
    ...new URL(url).pathname.split('/'),
    new URL(url).host,
    ...new URL(url).searchParams.values(),
    ...printed,
    ...resolved.flat().map(({ address }) => address),
  ];
}

function rejectProduction(id: NodeId, { url }: Remote, names: readonly string[]): void {
  const sign = productionSign(names);
  if (sign !== undefined)
    throw new UsageError(
      `${id}: ${url} may be in production (${sign}), and faults would hit it; if that is intended, add --production`,
    );
}
