import { execa } from 'execa';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { onAbort } from '../../../core/runtime/on-abort.ts';
import { findProgram } from '../programs/search-path.ts';
import { disableServices, installedPackages, runningServices } from './services.ts';
import { forbidStarts, INSTALLING } from './start-policy.ts';

/**
 * Installs Debian packages without starting or enabling their services, since runs start their own servers. Existing
 * services are unaffected. Returns the services that Debian would have enabled. Throws a `UsageError` if the packages
 * cannot be installed. After `signal` aborts, it stops as soon as dpkg safely can.
 */
export async function install(packages: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
  if (process.getuid?.() !== 0) throw new UsageError('doctor --install: needs root; run it with sudo');
  if (findProgram('apt-get') === null)
    throw new UsageError(
      `doctor --install: there is no apt-get here; install these by hand: ${packages.join(', ')}`,
    );
  const installedBefore = new Set(await installedPackages());
  const running = await runningServices();
  const restorePolicy = forbidStarts();
  process.once('exit', restorePolicy);
  let disabled: readonly string[] = [];
  try {
    await getPackages(packages, running, signal);
  } finally {
    process.off('exit', restorePolicy);
    restorePolicy();
    disabled = await disableServices(
      (await installedPackages()).filter((name) => !installedBefore.has(name)),
    );
  }
  return disabled;
}

async function getPackages(
  packages: readonly string[],
  running: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  // --no-remove: never uninstall a package for the sake of a test.
  const installArgs = ['install', '-y', '--no-install-recommends', '--no-remove', ...packages];
  // Update the package lists only if the first attempt fails.
  for (const args of [installArgs, ['update'], installArgs]) {
    const succeeded = await aptGet(args, running, signal);
    if (signal.aborted || (succeeded && args === installArgs)) return;
  }
  throw new UsageError(`doctor --install: apt-get could not install ${packages.join(', ')}; see above`);
}

async function aptGet(
  args: readonly string[],
  running: readonly string[],
  signal: AbortSignal,
): Promise<boolean> {
  const apt = execa('apt-get', args, {
    env: { DEBIAN_FRONTEND: 'noninteractive', [INSTALLING]: running.join(' ') },
    stdio: ['ignore', 2, 2],
    reject: false,
    // A separate process group keeps Ctrl-C from reaching dpkg, which would leave a package half installed.
    detached: true,
  });
  // apt-get ignores SIGINT while dpkg is running, as intended.
  const stopListening = onAbort(signal, () => apt.kill('SIGINT'));
  const killApt = () => process.kill(-apt.pid!, 'SIGTERM');
  // Prepended, so that it runs before the exit handler that restores the start policy.
  process.prependOnceListener('exit', killApt);
  const { exitCode } = await apt;
  stopListening();
  process.off('exit', killApt);
  return exitCode === 0;
}
