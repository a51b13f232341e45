import { constants } from 'node:os';
import { USER } from '../../files/permissions.ts';
import { ARCH } from '../../process/process-fields.ts';
import type { Binding } from '../../realm/internals.ts';
import type { Handle, Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { USER_NAME } from './credentials.ts';
import { MEMORY } from './process-methods.ts';

const { SIGKILL, SIGSTOP } = constants.signals;

/** `internalBinding('os')`: the simulated machine. */
export function os(owner: Owner, real: Binding): Binding {
  return withOverrides(real, {
    getHostname: () => owner.here.name,
    getLoadAvg: (array: Float64Array) => void array.fill(0),
    getUptime: () => 1000 + owner.kernel.now / 1e9,
    getFreeMem: () => MEMORY.free,
    getTotalMem: () => MEMORY.total,
    getCPUs: () => ['cpu', 2000, 0, 0, 0, 0, 0],
    getAvailableParallelism: () => 1,
    getHomeDirectory: () => '/home',
    getOSInformation: () => ['Linux', '#1', '6.1.0', ARCH === 'x64' ? 'x86_64' : 'aarch64'],
    getUserInfo: () => ({ uid: USER, gid: USER, username: USER_NAME, homedir: '/home', shell: '/bin/sh' }),
    getPriority: () => 0,
    setPriority: () => 0,
    // Name, address, netmask, family, MAC, whether internal, scope.
    getInterfaceAddresses: () => [
      ...['lo', '127.0.0.1', '255.0.0.0', 'IPv4', '00:00:00:00:00:00', true, -1],
      ...['eth0', owner.here.network.address, '255.255.0.0', 'IPv4', '02:00:00:00:00:01', false, -1],
    ],
  });
}

/** `internalBinding('signal_wrap')`: signal handlers. */
export function signals(owner: Owner, real: Binding): Binding {
  class Signal implements Handle {
    readonly keepsAlive = false;
    declare onsignal: (signal: number) => void;
    signal = 0;

    start(signal: number): number {
      if (signal === SIGKILL || signal === SIGSTOP) return -constants.errno.EINVAL;
      this.signal = signal;
      owner.handles.add(this);
      return 0;
    }

    stop(): number {
      owner.handles.delete(this);
      return 0;
    }

    close(): void {
      this.stop();
    }

    abandon(): void {}
    ref(): void {}
    unref(): void {}
    hasRef(): boolean {
      return false;
    }
    getAsyncId(): number {
      return 0;
    }
  }
  return withOverrides(real, { Signal });
}
