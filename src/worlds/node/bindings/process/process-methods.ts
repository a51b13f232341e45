import { constants } from 'node:os';
import { type Binding, internals, type Untyped } from '../../realm/internals.ts';
import { filesOf } from '../fs/process-files.ts';
import type { Owner } from '../owner.ts';
import { withOverrides } from '../pass-through.ts';
import { unsupportedFunctions } from '../unsupported.ts';
import { loadNativeCode } from './native-code.ts';

const { SIGABRT, SIGSEGV } = constants.signals;

/** The memory figures that every machine and process reports, in bytes. */
export const MEMORY = { total: 8e9, free: 4e9, used: 50e6 } as const;

/** Initial value of each process's monotonic clock, in ns. It is large so that subtracting from it stays positive. */
const HRTIME_BASE = 1e12;

/** `internalBinding('process_methods')`: clocks, exit, signals, the working directory, and constant resource usage. */
export function processMethods(owner: Owner, real: Binding): Binding {
  const { clock } = owner;
  const hrtimeBuffer = new Uint32Array(new ArrayBuffer(16), 0, 3);
  const hrtimeBig = new BigUint64Array(hrtimeBuffer.buffer, 0, 1);
  const elapsed = () => HRTIME_BASE + clock.monotonic();
  const dieFromSignal = (signal: number) => {
    owner.kernel.signal(owner.pid, signal);
    // The process exits even if it handles the signal.
    owner.exit(128 + signal);
  };
  const fill = (value: number) => (array: Float64Array) => void array.fill(value);
  return withOverrides(real, {
    hrtimeBuffer,
    hrtime() {
      const now = elapsed();
      hrtimeBuffer[0] = 0;
      hrtimeBuffer[1] = Math.floor(now / 1e9);
      hrtimeBuffer[2] = now % 1e9;
    },
    hrtimeBigInt() {
      hrtimeBig[0] = BigInt(elapsed());
    },
    uptime: () => clock.monotonic() / 1e9,
    reallyExit: (code: unknown) => owner.exit(Number(code) | 0),
    abort: () => dieFromSignal(SIGABRT),
    causeSegfault: () => dieFromSignal(SIGSEGV),
    cwd: () => owner.group.cwd,
    chdir: (directory: string) => filesOf(owner).changeFolder(directory),
    umask(mask?: number) {
      const files = filesOf(owner);
      const previous = files.umask;
      files.umask = mask ?? previous;
      return previous;
    },
    _kill(pid: number, signal: number) {
      const target = pid === 0 ? -(owner.program.group ?? owner.pid) : pid;
      return owner.kernel.signal(target, signal) ? 0 : -constants.errno.ESRCH;
    },
    memoryUsage: fill(MEMORY.used),
    rss: () => MEMORY.used,
    availableMemory: () => MEMORY.free,
    constrainedMemory: () => MEMORY.total,
    cpuUsage: fill(0),
    threadCpuUsage: fill(0),
    resourceUsage: fill(0),
    _getActiveRequests: () => [],
    _getActiveHandles: () => [],
    getActiveResourcesInfo: () => [],
    _rawDebug: (text: string) => owner.print('stderr', `${text}\n`),
    patchProcessObject() {},
    dlopen: (module: Untyped, file: string) => loadNativeCode(owner, module, file),
    dlopenBinary: (module: Untyped, file: string) => loadNativeCode(owner, module, file),
    ...unsupportedFunctions(owner, { execve: 'process.execve' }),
    resetStdioForTesting() {},
    loadEnvFile(path = '.env') {
      const text = owner.realm.requireBuiltin!('fs').readFileSync(path, 'utf8');
      const { env } = owner.realm.process;
      for (const [name, value] of Object.entries(internals().binding('util').parseEnv(text)))
        env[name] ??= value;
    },
    _debugProcess() {},
    _debugEnd() {},
  });
}
