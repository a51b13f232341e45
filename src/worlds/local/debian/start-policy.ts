import { linkSync, lstatSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { removeFile } from '../../../core/runtime/remove.ts';

/** The program that `invoke-rc.d` and `deb-systemd-invoke` ask whether a service may be started while a package is installed. */
const POLICY = '/usr/sbin/policy-rc.d';

/**
 * Environment variable that marks an installation by Momus for the policy. Its value names the services that may still
 * be started and stopped.
 */
export const INSTALLING = 'MOMUS_INSTALLING';

/**
 * Installs a policy under which installations with `INSTALLING` in their environment start only the services that the
 * variable names. Other installations are delegated to the previous policy, if any, even if this process is killed and
 * the file remains. Returns a function that restores the previous policy.
 */
export function forbidStarts(policy = POLICY): () => void {
  const former = `${policy}.before-momus`;
  const text = `#!/bin/sh
# Put here by "momus doctor --install" while it runs: servers that it installs are not started. Others are answered as before.
if [ -n "\${${INSTALLING}+set}" ]; then
  case " $${INSTALLING} " in *" \${1%.service} "*) ;; *) exit 101 ;; esac
fi
[ -x ${former} ] && exec ${former} "$@"
exit 104
`;
  // If a killed process left this policy in place, the previous policy is already saved.
  if (read(policy) !== text) {
    removeFile(former);
    if (exists(policy)) linkSync(policy, former);
    const fresh = `${policy}.momus`;
    writeFileSync(fresh, text, { mode: 0o755 });
    renameSync(fresh, policy);
  }
  return () => {
    // If the file has changed, a package installed its own policy, which stays.
    if (read(policy) !== text) removeFile(former);
    else if (exists(former)) renameSync(former, policy);
    else removeFile(policy);
  };
}

function read(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
}

/** Unlike `existsSync`, true for a dangling symlink. */
function exists(file: string): boolean {
  return lstatSync(file, { throwIfNoEntry: false }) !== undefined;
}
