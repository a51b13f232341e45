// npm start: finds a stale read in a Raft cluster under partitions, replays it, and says what to try next.
import { spawnSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const MOMUS = 'dist/src/cli/main.js';
const INVALID = 1;

say(`Momus simulates a five-node Raft cluster, partitions its network, and checks that the history of
its clients is linearizable. This Raft has a seeded bug: a leader serves reads without checking
that it is still the leader.`);
const found = momus('test', 'raft', '--bug', 'stale-leader-read', '--seed', '1');
// A store that already has this run gives the new one another name.
const run = /\breplay (raft-\S+)/.exec(found)?.[1];
if (run === undefined) fail('the test did not name a run to replay');

say(`The table is the counterexample: the read began after a newer write had completed, yet it returned
the older value. The seed determines the whole run, so a replay has the same fingerprint:`);
const replayed = momus('replay', run);
if (fingerprintIn(found) === undefined || fingerprintIn(replayed) !== fingerprintIn(found))
  fail('the replay has another fingerprint');

say(`Open the report in a browser to see the timeline, the messages and the state of each node:

  ${join(ROOT, /\S+report\.html/.exec(found)?.[0] ?? '.momus')}

Next, test a real server (this needs Linux and Python 3):

  # Search a small Raft server for bugs. The module kv.mjs describes the server.
  node ${MOMUS} campaign examples/server/kv.mjs --workload set --seed 231 --seeds 1

  # Replay the finding.
  node ${MOMUS} replay kv-231-reduced

  # Keep it as a regression test, which fails until the bug is fixed.
  node ${MOMUS} save kv-231-reduced .momus/regressions --runs 0
  node ${MOMUS} regress .momus/regressions

To describe your own server, read docs/test-a-cluster.md.
To find races in a web service, read docs/getting-started.md.`);

function say(text) {
  console.log(`\n${text}\n`);
}

function fail(message) {
  console.error(`npm start: ${message}`);
  process.exit(1);
}

function fingerprintIn(output) {
  return /fingerprint ([0-9a-f]+)/.exec(output)?.[1];
}

/** Shows and runs a command that must find a violation. Returns its output without colours. */
function momus(...args) {
  console.log(`$ node ${MOMUS} ${args.join(' ')}`);
  const hasColours = process.stdout.isTTY && process.stdout.hasColors();
  const { status, stdout } = spawnSync(process.execPath, [MOMUS, ...args], {
    cwd: ROOT,
    env: hasColours ? { ...process.env, FORCE_COLOR: '1' } : process.env,
    stdio: ['ignore', 'pipe', 'inherit'],
    encoding: 'utf8',
  });
  process.stdout.write(stdout);
  if (status !== INVALID) fail(`momus ${args[0]} exited with ${status}, expected ${INVALID}`);
  return stripVTControlCharacters(stdout);
}
