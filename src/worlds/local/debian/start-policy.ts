import { linkSync, lstatSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { removeFile } from '../../../core/runtime/remove.ts';

/** During a package installation, `invoke-rc.d` and `deb-systemd-invoke` run this script to decide whether a service may start. */
const POLICY = '/usr/sbin/policy-rc.d';

/**
 * Momus sets this environment variable during its own installations. Its value lists the services that may still be
 * started and stopped.
 */
export const INSTALLING = 'MOMUS_INSTALLING';

/**
 * Installs a policy under which installations with `INSTALLING` in their environment start only the services that the
 * variable names. Other installations are delegated to the previous policy, if any, even if this process is killed and
 * the file remains. Returns a function that restores the previous policy.
 */
export function forbidStarts(policy = POLICY): () => void {
  const backup = `${policy}.before-momus`;
  const text = `#!/bin/sh
# Put here by "momus doctor --install" while it runs: servers that it installs are not started. Others are answered as before.
if [ -n "\${${INSTALLING}+set}" ]; then
  case " $${INSTALLING} " in *" \${1%.service} "*) ;; *) exit 101 ;; esac
fi
[ -x ${backup} ] && exec ${backup} "$@"
exit 104
`;
  // If a killed process left this policy in place, the previous policy is already saved.
  if (read(policy) !== text) {
    removeFile(backup);
    if (exists(policy)) linkSync(policy, backup);
    const temporary = `${policy}.momus`;
    writeFileSync(temporary, text, { mode: 0o755 });
    renameSync(temporary, policy);
  }
  return () => {
    // If the file has changed, a package installed its own policy, which stays.
    if (read(policy) !== text) removeFile(backup);
    else if (exists(backup)) renameSync(backup, policy);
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
