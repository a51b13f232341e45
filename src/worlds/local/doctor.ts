import { execa } from 'execa';
import { scaledByLoad } from '../../core/watchdog/deadline.ts';
import type { ServerBinary } from '../../core/world/process-deployment.ts';
import { clockSupport } from './clock/support.ts';
import { whyNoFuseDisks } from './disk/support.ts';
import { loadLibc } from './libc.ts';
import { cgroupRoot } from './process/cgroup-root.ts';
import { whyUnreadable } from './programs/readable.ts';
import { locateBinary } from './programs/required.ts';
import { findProgram } from './programs/search-path.ts';
import { versionCommand, versionIn } from './programs/version.ts';
import { whyNoLinuxWorld } from './support.ts';

/** The result of checking one capability of this machine. */
export interface Finding {
  readonly what: string;
  readonly ok: boolean;
  /** Whether the machine passes the check even without this capability. */
  readonly isOptional?: boolean;
  readonly detail: string;
}

/** Checks the capabilities that the linux world needs. */
export async function examineMachine(): Promise<Finding[]> {
  const network = await whyNoNetwork();
  const clocks = await clockSupport();
  const disks = whyNoFuseDisks();
  const cgroups = cgroupRoot();
  const missingTools = ['ip', 'nsenter', 'setpriv', 'umount'].filter((tool) => findProgram(tool) === null);
  return [
    finding('nodes and network', network, 'network namespaces and a switch over /dev/net/tun'),
    {
      what: 'tools',
      ok: missingTools.length === 0,
      detail:
        missingTools.length === 0
          ? 'ip, nsenter, setpriv'
          : `missing: ${missingTools} (iproute2, util-linux)`,
    },
    finding('clocks', typeof clocks === 'string' ? clocks : undefined, 'each process has its own clock'),
    finding('disks', disks, 'FUSE'),
    {
      what: 'processes',
      ok: true,
      detail:
        cgroups === null
          ? 'with signals, because cgroup v2 is not available'
          : `control groups in ${cgroups}`,
    },
  ];
}

async function whyNoNetwork(): Promise<string | undefined> {
  const unsupported = whyNoLinuxWorld();
  if (unsupported !== undefined) return unsupported;
  return loadLibc().then(
    () => undefined,
    (error: Error) => error.message,
  );
}

/** Time allowed for a program to print its version. */
const VERSION_TIMEOUT_MS = 10_000;

/** The result of looking for a server binary. */
export interface FoundBinary {
  readonly binary: ServerBinary;
  readonly path: string | null;
  /** The version that the program prints, or else its package's version; null if neither is known. */
  readonly version: string | null;
  /** Why the servers' user cannot run the binary; null if there is no such problem. */
  readonly trouble: string | null;
}

/** Looks for a program that servers need, and checks that `user`, their Unix user, can run it. */
export async function examineBinary(binary: ServerBinary, user?: string): Promise<FoundBinary> {
  const command = versionCommand(binary);
  const path = locateBinary(binary);
  const version = command && (await versionOf(command));
  // A non-root user runs servers in a user namespace that keeps access to the user's own files.
  const trouble = path === null || process.getuid?.() !== 0 ? null : whyUnreadable(path, user);
  return { binary, path, version, trouble };
}

/** `unsupported` is the reason why the capability is missing, or undefined if the machine has it. */
export function finding(what: string, unsupported: string | undefined, detailIfOk: string): Finding {
  return { what, ok: unsupported === undefined, detail: unsupported ?? detailIfOk };
}

async function versionOf([program, ...args]: readonly string[]): Promise<string | null> {
  const { stdout, stderr } = await execa(program!, args, {
    stdin: 'ignore',
    timeout: scaledByLoad(VERSION_TIMEOUT_MS),
    reject: false,
  });
  return versionIn(`${stdout}\n${stderr}`);
}
