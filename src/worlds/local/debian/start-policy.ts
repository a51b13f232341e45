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
 * Sets a policy by which packages that are installed with `INSTALLING` in their environment start no service, save
 * those that it names. Other installations get the answer of the machine's former policy, if it has one, even if this
 * process is killed and the file stays. Returns a function that restores the former policy.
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
  // One that was left behind has the former one beside it already.
  if (read(policy) !== text) {
    removeFile(former);
    if (isThere(policy)) linkSync(policy, former);
    const fresh = `${policy}.momus`;
    writeFileSync(fresh, text, { mode: 0o755 });
    renameSync(fresh, policy);
  }
  return () => {
    // Somebody else's by now: a package that brings one.
    if (read(policy) !== text) removeFile(former);
    else if (isThere(former)) renameSync(former, policy);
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

/** A link that leads nowhere is there too. */
function isThere(file: string): boolean {
  return lstatSync(file, { throwIfNoEntry: false }) !== undefined;
}
