import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect } from 'vitest';
import { ROOT } from '../../source-files.ts';
import { SSH_HOSTS, SUPERUSER } from '../../suite/requirements.ts';

const SCRIPT = join(ROOT, 'scripts/ssh-hosts.sh');

/** Why there can be no such hosts here; undefined where there can. */
export const noHosts =
  SUPERUSER.isMet() && SSH_HOSTS.isMet() ? undefined : 'needs root on Linux, sshd and nft';

/**
 * Makes hosts `n1`, `n2` ... in networks of their own, until all tests of the file are over. From then on `ssh` reaches them, and nothing else.
 * If `disk` returns a disk from `scripts/debian-machine.sh` they are virtual machines.
 */
export function sshHosts(count: number, disk = () => '') {
  let folder: string;
  beforeAll(() => {
    const path = process.env.PATH;
    folder = join(mkdtempSync(join(tmpdir(), 'momus-ssh-')), 'hosts');
    execFileSync(SCRIPT, ['up', folder, String(count), disk()], { stdio: 'inherit' });
    process.env.PATH = `${folder}/bin:${path}`;
    return () => {
      process.env.PATH = path;
      execFileSync(SCRIPT, ['down', folder]);
    };
  }, 1_800_000);
  return {
    /** Starts a command beside the hosts, as Momus runs there. */
    spawn: (command: string, args: readonly string[], cwd: string) =>
      spawn(SCRIPT, ['run', folder, command, ...args], { cwd, stdio: ['ignore', 'pipe', 'inherit'] }),
  };
}

/** What a command prints on a host. */
export function on(host: string, command: string): string {
  return execFileSync('ssh', [host, command], { encoding: 'utf8' });
}

/** A command that prints all that a run has on a host: rules, files, processes. */
export const LEFT =
  "nft list tables; tc qdisc | grep -e prio -e netem; ls /run/momus-hosts /var/lib/momus | grep -v -e : -e '^$'; ps -eo args | grep -e '^unshare' -e '^sleep 1000' -e '^perl'; :";

/** Starts a run that injects faults without an end, and kills it once it has printed `stage`. Seeds decide the faults; the very moment is up to the machine. */
export async function killAmidFaults(seed: number, stage: string, hosts: readonly string[]): Promise<void> {
  const logs = mkdtempSync(join(tmpdir(), 'momus-logs-'));
  const program = join(import.meta.dirname, 'endless-faults.mjs');
  const run = spawn(process.execPath, [program, String(seed), logs, ...hosts]);
  const ended = once(run, 'exit');
  let printed = '';
  run.stdout.on('data', (text) => {
    printed += text;
  });
  try {
    await expect.poll(() => printed).toContain(stage);
    expect(on(hosts[0]!, LEFT)).not.toBe('');
  } finally {
    run.kill('SIGKILL');
    await ended;
    rmSync(logs, { recursive: true });
  }
}

const COUNTER = `
const socket = require('dgram').createSocket('udp4');
let count = 0;
socket.on('message', () => count++);
socket.bind(9000, () => console.log('ready'));
process.stdin.on('end', () => { console.log(count); process.exit(); }).resume();`;

const SENDER = `
const socket = require('dgram').createSocket('udp4');
let left = Number(process.argv[1]);
const next = () => (left-- > 0 ? socket.send('x', 9000, process.argv[2], () => setImmediate(next)) : socket.close());
next();`;

/** Share of packets from one host that reach another. */
export async function arriving(
  from: string,
  to: string,
  packets = 20,
  program = process.execPath,
): Promise<number> {
  const node = (code: string) => `${program} -e '${code.replaceAll("'", `'\\''`)}'`;
  const counter = spawn('ssh', [to, node(COUNTER)], { stdio: ['pipe', 'pipe', 'inherit'] });
  let printed = '';
  counter.stdout.on('data', (text) => {
    printed += text;
  });
  await once(counter.stdout, 'data');
  on(from, `${node(SENDER)} ${packets} 10.77.0.${to.slice(1)}`);
  counter.stdin.end();
  await once(counter, 'close');
  return Number(printed.split('\n')[1]) / packets;
}
