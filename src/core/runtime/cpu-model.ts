// The CPU model that traced programs see on x86-64: level v3 with AES, which most machines since 2013 support.

import { readFileSync } from 'node:fs';
import { outside } from '../determinism/thread-state.ts';

/** The features in one register of a `cpuid` leaf: bit numbers, by the names that /proc/cpuinfo uses. */
export type Features = Readonly<Record<string, number>>;

export const BASIC_ECX: Features = {
  pni: 0,
  pclmulqdq: 1,
  ssse3: 9,
  fma: 12,
  cx16: 13,
  sse4_1: 19,
  sse4_2: 20,
  movbe: 22,
  popcnt: 23,
  aes: 25,
  xsave: 26,
  avx: 28,
  f16c: 29,
};
export const BASIC_EDX: Features = {
  fpu: 0,
  tsc: 4,
  cx8: 8,
  cmov: 15,
  clflush: 19,
  mmx: 23,
  fxsr: 24,
  sse: 25,
  sse2: 26,
};
export const STRUCTURED_EBX: Features = { bmi1: 3, avx2: 5, bmi2: 8 };
export const EXTENDED_ECX: Features = { lahf_lm: 0, abm: 5 };
export const EXTENDED_EDX: Features = { syscall: 11, nx: 20, rdtscp: 27, lm: 29 };

const IS_X86 = process.platform === 'linux' && process.arch === 'x64';

let flags: ReadonlySet<string> | undefined;

/** Returns the feature flags of the real CPU. Linux only. */
export function realFlags(): ReadonlySet<string> {
  flags ??= new Set(
    /^flags\s*: (.*)$/m.exec(outside(() => readFileSync('/proc/cpuinfo', 'latin1')))?.[1]?.split(' '),
  );
  return flags;
}

/** Whether the tracer emulates `cpuid`. That requires kernel support for trapping the instruction. `MOMUS_CPUID=native` turns it off. */
export function emulatesCpu(): boolean {
  return IS_X86 && process.env.MOMUS_CPUID !== 'native' && realFlags().has('cpuid_fault');
}

/** The shell's `MOMUS_CPUID`, while `useRecordedCpu` has replaced it. */
let replaced: { readonly value: string | undefined } | undefined;

/**
 * Turns the emulation off if a stored run had the `native` CPU, for this thread and for the threads and processes that it starts.
 * Any other value restores the shell's setting.
 */
export function useRecordedCpu(cpuid: string | undefined): void {
  if (cpuid === 'native') {
    if (!emulatesCpu()) return;
    replaced = { value: process.env.MOMUS_CPUID };
    process.env.MOMUS_CPUID = 'native';
  } else if (replaced !== undefined) {
    if (replaced.value === undefined) delete process.env.MOMUS_CPUID;
    else process.env.MOMUS_CPUID = replaced.value;
    replaced = undefined;
  }
}

/** Describes the CPU that traced programs see, for a stored run. A feature of the model is missing if the real CPU lacks it. */
export function visibleCpu(): string {
  if (!emulatesCpu()) return 'native';
  const all = { ...BASIC_ECX, ...BASIC_EDX, ...STRUCTURED_EBX, ...EXTENDED_ECX, ...EXTENDED_EDX };
  const missing = Object.keys(all).filter((name) => !realFlags().has(name));
  return missing.length === 0 ? 'emulated' : `emulated without ${missing.join(', ')}`;
}

/**
 * Environment variables that stop common runtimes from using features beyond the model, for machines on which
 * `cpuid` cannot be trapped. A JVM gets flags instead.
 */
const FEATURE_SWITCHES: Readonly<Record<string, string>> = {
  GLIBC_TUNABLES: `glibc.cpu.hwcaps=${['AVX512F', 'AVX512CD', 'AVX512BW', 'AVX512DQ', 'AVX512VL', 'ERMS', 'FSRM', 'RTM', 'XSAVEC'].map((name) => `-${name}`)}`,
  // Go warns about feature names that it does not know, so list only names that all Go versions have.
  GODEBUG: 'cpu.adx=off,cpu.erms=off',
  // Clears RDRAND, and everything in leaf 7 but BMI1, AVX2 and BMI2.
  OPENSSL_ia32cap: '~0x4000000000000000:~0xfffffffffffffed7',
};

/** Whether programs would see the features of the real CPU, because the tracer cannot emulate `cpuid`. */
export function needsFeatureSwitches(): boolean {
  return IS_X86 && !emulatesCpu();
}

/** Returns the environment variables that hide CPU features from programs if the tracer cannot emulate `cpuid`. */
export function cpuVariables(): Readonly<Record<string, string>> {
  return needsFeatureSwitches() ? FEATURE_SWITCHES : {};
}
