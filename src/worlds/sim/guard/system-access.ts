import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import dgram from 'node:dgram';
import dns from 'node:dns';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import threads from 'node:worker_threads';
import zlib from 'node:zlib';
import { THREAD } from '../../../core/determinism/thread-state.ts';
import { type Advice, forbidInSimulation, throwingWrapper } from './forbid.ts';
import { replaceClass, replaceFunction } from './replace.ts';

const DISK: Advice = { instead: 'context.disk' };
const SYNCHRONOUS_DISK: Advice = { ...DISK, permitsMomus: true };
const MESSAGE: Advice = { instead: 'context.send(), or context.request() in a client' };
const SOCKET: Advice = { ...MESSAGE, deep: true };
const NO_ALTERNATIVE: Advice = {};
/** The advice for functions that run on Node.js's thread pool, and so complete at a nondeterministic time. */
const SYNCHRONOUS: Advice = { instead: 'the synchronous form' };
const HASH: Advice = { instead: 'the synchronous functions of node:crypto' };
const KEY: Advice = { instead: 'a key that the program has from the start' };

/** A list of function names, or a predicate on the names in a module. */
type Functions = readonly string[] | ((name: string) => boolean);

const isFunctionName = (name: string) => /^[a-z]/.test(name);
const hasSyncForm = (owner: object) => (name: string) => `${name}Sync` in owner;

const FORBIDDEN_FUNCTIONS: readonly (readonly [
  name: string,
  owner: object,
  functions: Functions,
  advice: Advice,
])[] = [
  ['fs', fs, (name) => isFunctionName(name) && name.endsWith('Sync'), SYNCHRONOUS_DISK],
  ['fs', fs, (name) => isFunctionName(name) && !name.endsWith('Sync'), DISK],
  ['fs.promises', fs.promises, isFunctionName, DISK],
  ['net.Socket', net.Socket.prototype, ['connect'], SOCKET],
  ['net.Server', net.Server.prototype, ['listen'], SOCKET],
  ['dgram.Socket', dgram.Socket.prototype, ['bind', 'connect', 'send'], SOCKET],
  ['dns', dns, (name) => /^(lookup|resolve|reverse)/.test(name), MESSAGE],
  ['dns.promises', dns.promises, (name) => /^(lookup|resolve|reverse)/.test(name), MESSAGE],
  ['child_process', childProcess, isFunctionName, NO_ALTERNATIVE],
  ['process', process, ['abort', 'exit', 'kill', 'reallyExit'], { instead: 'context.stop(reason)' }],
  ['process', process, ['availableMemory', 'cpuUsage', 'memoryUsage', 'resourceUsage'], NO_ALTERNATIVE],
  ['os', os, ['cpus', 'freemem', 'hostname', 'loadavg', 'networkInterfaces', 'uptime'], NO_ALTERNATIVE],
  ['zlib', zlib, hasSyncForm(zlib), SYNCHRONOUS],
  ['crypto', crypto, ['checkPrime', 'hkdf', 'pbkdf2', 'scrypt'], SYNCHRONOUS],
  ['crypto', crypto, (name) => /^generate(Key|Prime)/.test(name), KEY],
  ['crypto.subtle', crypto.webcrypto.subtle, isFunctionName, HASH],
  [
    'WebAssembly',
    Reflect.get(globalThis, 'WebAssembly'),
    (name) => /^(compile|instantiate)/.test(name),
    { instead: 'new WebAssembly.Module()' },
  ],
];

const FORBIDDEN_CLASSES: readonly (readonly [name: string, owners: readonly object[], advice: Advice])[] = [
  ['Worker', [threads], NO_ALTERNATIVE],
  ['MessageChannel', [threads, globalThis], MESSAGE],
  ['BroadcastChannel', [threads, globalThis], MESSAGE],
  ['WebSocket', [globalThis], MESSAGE],
  ['EventSource', [globalThis], MESSAGE],
];

/** Forbids access to files, the network, other processes and threads, and the properties of the real machine. */
export function guardSystemAccess(): void {
  for (const [name, owner, functions, advice] of FORBIDDEN_FUNCTIONS)
    for (const f of typeof functions === 'function' ? functionsOf(owner).filter(functions) : functions)
      replaceFunction(owner, f, `${name}.${f}`, throwingWrapper(advice));
  replaceFunction(globalThis, 'fetch', 'fetch', throwingWrapper(MESSAGE));
  for (const [name, owners, advice] of FORBIDDEN_CLASSES) {
    const construct = (target: object, args: unknown[], newTarget: unknown): object => {
      if (THREAD.watch !== null) forbidInSimulation(`new ${name}()`, advice, construct);
      return Reflect.construct(target as new () => object, args, newTarget as new () => object);
    };
    for (const owner of owners) replaceClass(owner, name, { construct });
  }
}

/** Names of the functions of an object and its prototypes. */
function functionsOf(owner: object): string[] {
  const descriptors = Object.entries(Object.getOwnPropertyDescriptors(owner));
  const functions = descriptors.flatMap(([name, { value }]) => (typeof value === 'function' ? [name] : []));
  const parent: object | null = Object.getPrototypeOf(owner);
  return parent === null || parent === Object.prototype ? functions : [...functions, ...functionsOf(parent)];
}
