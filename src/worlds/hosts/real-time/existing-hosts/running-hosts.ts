import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../../../core/errors/usage-error.ts';
import type { Fault, FaultKind, Link, NodeId } from '../../../../core/faults/fault.ts';
import { cutLinks } from '../../../../core/faults/grudge.ts';
import type { Healing } from '../../../../core/faults/healing.ts';
import type { LinkPolicy } from '../../../../core/faults/link.ts';
import { isCarriedOut, notCarriedOut, refuseForeign } from '../../../../core/faults/worlds.ts';
import { TESTER } from '../../../../core/function-test/run/tester.ts';
import {
  COMMANDS,
  type CommandName,
  type RunningOptions,
} from '../../../../core/function-test/test-file/running-options.ts';
import { didYouMean } from '../../../../core/text/did-you-mean.ts';
import { Deadline } from '../../../../core/watchdog/deadline.ts';
import { isRemote } from '../../../remote/reach/addresses.ts';
import type { ServiceChange } from '../../../remote/reach/remote.ts';
import type { MachineFault } from '../../../remote/remote-hosts.ts';
import { listens } from '../../../servers/listens.ts';
import type { HostProvider, HostsListener, Place } from '../host-provider.ts';
import { execute, isAboutTwo } from './commands.ts';
import { Machines } from './machines.ts';
import { placeAt } from './place.ts';

/** Commands by the faults that they inject. */
const COMMAND_FOR: Readonly<Partial<Record<FaultKind, CommandName>>> = {
  'process/kill': 'kill',
  'process/start': 'start',
  'process/pause': 'pause',
  'process/resume': 'resume',
  'disk/lose-unsynced': 'losePower',
  'network/cut': 'cut',
  'network/heal': 'heal',
  'network/reset': 'reset',
};

/** Commands without which another one could not be undone. */
const UNDONE_BY: Readonly<Partial<Record<CommandName, CommandName>>> = { pause: 'resume', cut: 'heal' };

/** Time within which a started program must listen, time between two attempts to connect, and time for each, ms. */
const LISTENS_WITHIN = 60_000;
const ASK_EVERY = 100;
const ANSWERS_WITHIN = 10_000;

/** Hosts that run already, on any machine. Momus starts nothing there. Faults are commands of the user's, or else its own where it reaches the hosts by itself. */
export class RunningHosts implements HostProvider {
  readonly kind = 'running';
  readonly names: NodeId[] = [];
  private readonly began = process.hrtime.bigint();
  private readonly listener: HostsListener;
  private readonly given: RunningOptions | (() => RunningOptions);
  private known: Known | undefined;
  /** Hosts that Momus reaches by itself. */
  private machines: Machines | undefined;
  /** Faults that have still to be undone. */
  private readonly dead = new Set<NodeId>();
  private readonly paused = new Set<NodeId>();
  private readonly cuts = new Set<string>();
  /** Commands that are under way. */
  private readonly busy = new Set<Promise<unknown>>();

  /** A function is called when the test first needs a host: what its hooks start has no address before. */
  constructor(options: RunningOptions | (() => RunningOptions), listener: HostsListener) {
    this.given = options;
    this.listener = listener;
    if (typeof options !== 'function') this.read();
  }

  /** Connects to the hosts that Momus reaches by itself. */
  static async open(
    options: RunningOptions | (() => RunningOptions),
    listener: HostsListener,
  ): Promise<RunningHosts> {
    const hosts = new RunningHosts(options, listener);
    const addresses = typeof options === 'function' ? {} : remotesIn(options);
    if (Object.keys(addresses).length === 0) return hosts;
    const machines = await Machines.open(addresses);
    hosts.machines = machines;
    for (const name of machines.names) {
      hosts.places.set(name, machines.placeOf(name)!);
      hosts.add(name);
    }
    machines.lost.catch((error) => listener.fail(error));
    return hosts;
  }

  private read(): Known {
    if (this.known !== undefined) return this.known;
    const { given } = this;
    const options = typeof given === 'function' ? given() : given;
    if (typeof given === 'function' && Object.keys(remotesIn(options)).length > 0)
      throw new UsageError(
        "running: hosts such as 'ssh://db1.test' must be known before the test begins: give an object, not a function",
      );
    this.known = { options, places: placesIn(options) };
    for (const name of this.known.places.keys()) this.add(name);
    return this.known;
  }

  private get options(): RunningOptions {
    return this.read().options;
  }

  private get places(): Map<NodeId, Place> {
    return this.read().places;
  }

  now(): number {
    return Number(process.hrtime.bigint() - this.began);
  }

  add(name: NodeId): void {
    if (!this.names.includes(name)) this.names.push(name);
  }

  /** The hosts that Momus reaches by itself, where there are any: the others are for clients alone. */
  get victims(): NodeId[] {
    return this.machines?.names ?? [...this.places.keys()];
  }

  placeOf(name: string): Place | undefined {
    return this.places.get(name);
  }

  /** Gives the name of a host that has a port of its own: only connections to the name lead there. */
  addressOf(host: NodeId): string {
    const place = this.places.get(host);
    return place?.port === undefined ? (place?.host ?? host) : host;
  }

  isUsed(host: NodeId): boolean {
    return this.places.has(host);
  }

  messages(): [] {
    return [];
  }

  outputOf(): string {
    return '';
  }

  lastLines(): Readonly<Record<NodeId, readonly string[]>> {
    return {};
  }

  /** Waits for a program that runs already. */
  async start(host: NodeId): Promise<void> {
    if (!this.places.has(host))
      throw new Error(
        `the running world starts nothing: say where ${host} runs, as in running: { hosts: { ${host}: 'localhost:3000' } }`,
      );
    await this.ready(host);
  }

  async ready(host: NodeId): Promise<void> {
    const place = this.places.get(host);
    if (place === undefined) return;
    const patience = new Deadline(LISTENS_WITHIN);
    for (;;) {
      const port = await this.closedPort(host, place);
      if (port === undefined) return;
      if (patience.isOver)
        throw new Error(
          `${host}: nobody has listened at ${place.host}:${port} for ${LISTENS_WITHIN / 1e3} s`,
        );
      await sleep(ASK_EVERY);
    }
  }

  /** A port at which a host should listen and doesn't: that of its address, or else one that it had when the test began. */
  private async closedPort(name: NodeId, { host, port }: Place): Promise<number | undefined> {
    if (port === undefined) return this.machines?.closedPort(name);
    return (await listens(host, port, ANSWERS_WITHIN)) ? undefined : port;
  }

  can(fault: FaultKind): true | string {
    const { options } = this;
    const can = isCarriedOut('running', fault);
    if (can !== true) return can;
    const name = COMMAND_FOR[fault];
    if (this.machines !== undefined && (name === undefined || options[name] === undefined))
      return this.machines.can(fault);
    if (name === undefined)
      return "there is no command for it; Momus does it by itself on hosts such as 'ssh://db1.test'";
    // Many come back by themselves: pods, services of systemd, containers with a restart policy.
    if (name === 'start' && options.kill !== undefined) return true;
    for (const needed of [name, UNDONE_BY[name]])
      if (needed !== undefined && options[needed] === undefined)
        return `there is no command for it; say one, as in running: { ${needed}: '${EXAMPLES[needed]}' }`;
    return true;
  }

  canShape(policy: Partial<LinkPolicy>): true | string {
    return this.machines?.canShape(policy) ?? true;
  }

  async inject(fault: Fault): Promise<unknown> {
    refuseForeign('running', fault);
    const name = COMMAND_FOR[fault.kind];
    const { machines } = this;
    if (
      machines !== undefined &&
      isOfMachine(fault) &&
      (name === undefined || this.options[name] === undefined)
    )
      return machines.inject(fault);
    switch (fault.kind) {
      case 'process/kill':
      case 'disk/lose-unsynced':
        this.dead.add(fault.node);
        this.listener.onKilled(fault.node);
        return this.command(fault.kind === 'process/kill' ? 'kill' : 'losePower', fault.node);
      case 'process/start':
        if (!this.dead.delete(fault.node)) return 'was alive';
        return this.bringBack(fault.node);
      case 'process/pause':
        this.paused.add(fault.node);
        return this.command('pause', fault.node);
      case 'process/resume':
        if (!this.paused.delete(fault.node)) return 'was not paused';
        return this.command('resume', fault.node);
      case 'network/cut':
        return this.onLinks('cut', cutLinks(fault.grudge));
      case 'network/heal':
        return this.onLinks('heal', fault.grudge === undefined ? this.cutNow() : cutLinks(fault.grudge));
      case 'network/reset':
        return this.onLinks(
          'reset',
          fault.links.flatMap(([from, to]): Link[] => [
            [from, to],
            [to, from],
          ]),
        );
      case 'members/leave':
      case 'members/join':
      case 'network/shape':
      case 'network/unshape':
      case 'clock/step':
      case 'clock/drift':
      case 'clock/strobe':
      case 'clock/reset':
      case 'disk/enospc':
      case 'disk/heal':
        throw new Error(String(this.can(fault.kind)));
      default:
        return notCarriedOut(fault);
    }
  }

  async healAll(): Promise<void> {
    const healing: Healing<'running'> = {
      ...{ 'members/join': null, 'network/unshape': null, 'disk/heal': null },
      'clock/reset': () => [this.machines?.healAll()],
      'process/resume': () => [...this.paused].map((node) => this.inject({ kind: 'process/resume', node })),
      'network/heal': () => (this.cuts.size === 0 ? [] : [this.inject({ kind: 'network/heal' })]),
      'process/start': () => [...this.dead].map((node) => this.inject({ kind: 'process/start', node })),
    };
    const ends = await Promise.allSettled(Object.values(healing).flatMap((heal) => heal?.()));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }

  async stop(): Promise<Readonly<Record<string, number>>> {
    const nanos = this.now();
    // The effect of a command can be undone only once that has ended.
    await Promise.allSettled(this.busy);
    try {
      await this.healAll();
    } finally {
      await this.machines?.close();
    }
    return { nanos, hosts: this.names.length - 1 };
  }

  private async bringBack(host: NodeId): Promise<string> {
    const isStarted = this.options.start !== undefined || (this.machines?.has(host) ?? false);
    if (isStarted) await this.command('start', host);
    const place = this.machines?.placeOf(host);
    if (place !== undefined) this.places.set(host, place);
    await this.ready(host);
    return isStarted ? 'started' : 'came back by itself';
  }

  private async command(name: CommandName, host: NodeId, other = ''): Promise<string> {
    // Functions of the test that stand for a program need no command.
    if (!this.places.has(host)) return 'done';
    const names = { host, address: this.hostAt(host), other, otherAddress: this.hostAt(other) };
    const command = this.options[name];
    const doing =
      command === undefined
        ? this.machines!.change(host, name as ServiceChange)
        : execute(name, command, names);
    this.busy.add(doing);
    await doing.finally(() => this.busy.delete(doing));
    return 'done';
  }

  private hostAt(name: NodeId): string {
    return this.places.get(name)?.host ?? name;
  }

  private async onLinks(name: 'cut' | 'heal' | 'reset', links: readonly Link[]): Promise<string> {
    const command = this.options[name]!;
    const between = links.filter((link) => link.every((end) => this.places.has(end)));
    const alone = isAboutTwo(command) ? [] : this.cutOff(links);
    const isPossible = isAboutTwo(command)
      ? between.length > 0
      : links.every((link) => link.some((end) => alone.includes(end)));
    if (!isPossible)
      throw new Error(
        isAboutTwo(command)
          ? `${name}: only hosts that have an address can be cut off from each other`
          : `${name}: the command has no {other}, so it can only cut a host off from all others: ${command}`,
      );
    for (const link of links) {
      if (name === 'cut') this.cuts.add(link.join('\n'));
      else this.cuts.delete(link.join('\n'));
    }
    if (alone.length === 0) for (const [from, to] of between) await this.command(name, to, from);
    for (const host of alone) await this.command(name, host);
    return 'done';
  }

  /** Gives the hosts that these links cut off from all others, both ways. */
  private cutOff(links: readonly Link[]): readonly NodeId[] {
    const has = (from: NodeId, to: NodeId) => links.some((link) => link[0] === from && link[1] === to);
    const others = (host: NodeId) =>
      this.places.size > 1 ? this.victims.filter((other) => other !== host) : [TESTER];
    const alone = this.victims.filter((host) =>
      others(host).every((other) => has(host, other) && has(other, host)),
    );
    // Of two hosts that are cut off from each other, the test has named one: only that is cut off from the test, too.
    const meant = alone.find((host) => links.every((link) => link.includes(host)));
    return meant === undefined ? alone : [meant];
  }

  private cutNow(): Link[] {
    return [...this.cuts].map((link) => link.split('\n') as unknown as Link);
  }
}

interface Known {
  readonly options: RunningOptions;
  readonly places: Map<NodeId, Place>;
}

function placesIn(options: RunningOptions): Map<NodeId, Place> {
  for (const name of Object.keys(options)) {
    if (name === 'hosts' || COMMANDS.some((command) => command === name)) continue;
    throw new UsageError(`running: there is no "${name}"${didYouMean(name, ['hosts', ...COMMANDS])}`);
  }
  return new Map(
    Object.entries(options.hosts ?? {})
      .filter(([, address]) => !isRemote(address))
      .map(([name, address]) => [name, placeAt(name, address)]),
  );
}

/** The addresses of hosts that Momus reaches by itself. */
function remotesIn({ hosts = {} }: RunningOptions): Record<NodeId, string> {
  return Object.fromEntries(Object.entries(hosts).filter(([, address]) => isRemote(address)));
}

/** Whether a fault hits the network, the clock or the disk of a host, and not its programs. */
function isOfMachine(fault: Fault): fault is MachineFault {
  return (
    !fault.kind.startsWith('process/') &&
    !fault.kind.startsWith('members/') &&
    fault.kind !== 'disk/lose-unsynced'
  );
}

const EXAMPLES: Readonly<Record<CommandName, string>> = {
  kill: 'docker kill {host}',
  start: 'docker start {host}',
  pause: 'docker pause {host}',
  resume: 'docker unpause {host}',
  losePower: 'virsh destroy {host}',
  cut: 'docker network disconnect my-network {host}',
  heal: 'docker network connect my-network {host}',
  reset: 'ssh {address} ss --kill state established',
};
