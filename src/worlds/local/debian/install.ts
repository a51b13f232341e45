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
  const before = new Set(await installedPackages());
  const running = await runningServices();
  const permitStarts = forbidStarts();
  process.once('exit', permitStarts);
  let disabled: readonly string[] = [];
  try {
    await getPackages(packages, running, signal);
  } finally {
    process.off('exit', permitStarts);
    permitStarts();
    disabled = await disableServices((await installedPackages()).filter((name) => !before.has(name)));
  }
  return disabled;
}

async function getPackages(
  packages: readonly string[],
  running: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  // --no-remove: never uninstall a package for the sake of a test.
  const wanted = ['install', '-y', '--no-install-recommends', '--no-remove', ...packages];
  for (const args of [wanted, ['update'], wanted]) {
    const done = await aptGet(args, running, signal);
    if (signal.aborted || (done && args === wanted)) return;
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
  const end = () => process.kill(-apt.pid!, 'SIGTERM');
  // Prepended, so that it runs before the exit handler that restores the start policy.
  process.prependOnceListener('exit', end);
  const { exitCode } = await apt;
  stopListening();
  process.off('exit', end);
  return exitCode === 0;
}
