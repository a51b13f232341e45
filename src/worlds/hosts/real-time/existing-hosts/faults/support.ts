import type { FaultKind } from '../../../../../core/faults/fault.ts';
import { NO_SINGLE_PROCESS } from '../../../../../core/faults/kinds.ts';
import { isSingleProcessFault } from '../../../../../core/faults/single-process.ts';
import {
  checkFaultSupport,
  NO_MAINTENANCE,
  NO_POWER_LOSS_REASON,
} from '../../../../../core/faults/worlds.ts';
import type {
  CommandName,
  RunningOptions,
} from '../../../../../core/function-test/test-file/running-options.ts';
import type { ServiceChange } from '../../../../remote/reach/remote.ts';
import type { RemoteHosts } from '../../../../remote/remote-hosts.ts';

/** The command that injects each kind of fault. */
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

/** For each command that must be undone, the command that undoes it. */
const UNDONE_BY: Readonly<Partial<Record<CommandName, CommandName>>> = { pause: 'resume', cut: 'heal' };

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

/** Returns true if the user's commands or the remote hosts can inject this kind of fault, and otherwise the reason why they cannot. */
export function canInject(
  fault: FaultKind,
  options: RunningOptions,
  remotes: RemoteHosts | undefined,
): true | string {
  if (isSingleProcessFault(fault)) return NO_SINGLE_PROCESS;
  const can = checkFaultSupport('running', fault);
  if (can !== true) return can;
  if (remotes !== undefined && !hasCommand(fault, options)) return canInjectOn(remotes, fault);
  const name = COMMAND_FOR[fault];
  if (name === undefined)
    return "there is no command for it; Momus does it by itself on hosts such as 'ssh://db1.test'";
  // `start` needs no command of its own, since many hosts restart by themselves: pods, systemd services, containers with a restart
  // policy.
  if (name === 'start' && options.kill !== undefined) return true;
  for (const needed of [name, UNDONE_BY[name]])
    if (needed !== undefined && options[needed] === undefined)
      return `there is no command for it; say one, as in running: { ${needed}: '${EXAMPLES[needed]}' }`;
  return true;
}

/** Whether the user has given a command for this fault. The user's command takes precedence over the built-in implementation. */
export function hasCommand(fault: FaultKind, options: RunningOptions): boolean {
  const name = COMMAND_FOR[fault];
  return name !== undefined && options[name] !== undefined;
}

function canInjectOn(remotes: RemoteHosts, fault: FaultKind): true | string {
  if (fault.startsWith('members/'))
    return 'Momus did not start these servers, so it does not know how they join';
  if (fault.startsWith('maintenance/')) return NO_MAINTENANCE;
  if (fault === 'disk/lose-unsynced') return NO_POWER_LOSS_REASON;
  for (const { id, remote } of remotes.all())
    if (fault.startsWith('disk/') && remote.whyNoMachine === undefined && remote.data === undefined)
      return `${id}: name a folder on the disk that is to be full, as in ${remote.url}?data=/var/lib/etcd`;
  if (!fault.startsWith('process/')) return remotes.can(fault);
  const change = COMMAND_FOR[fault] as ServiceChange;
  for (const { id, remote } of remotes.all()) {
    const script = remote.service[change];
    if (typeof script !== 'string') return `${id}: ${script.why}`;
  }
  const can = remotes.has('service');
  return can === true && change === 'kill' ? remotes.has('kill') : can;
}
