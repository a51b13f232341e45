import { readFileSync } from 'node:fs';
import { placeFile } from '../../../../node/files/place-file.ts';
import type { Host } from '../../../../node/machine/host.ts';

const PROGRAMS = {
  postgres: new URL('./postgres.js', import.meta.url),
  redis: new URL('./redis.js', import.meta.url),
  mqtt: new URL('./mqtt.js', import.meta.url),
} as const;

type Program = keyof typeof PROGRAMS;

/** Returns the path of a service's program on its machine. */
export function programOf(service: Program): string {
  return `/usr/local/bin/${service}.mjs`;
}

/** Puts the program of a service on a machine's disk, and syncs it. Reads the real disk. */
export function placeProgram({ files }: Host, service: Program): void {
  placeFile(files, programOf(service), readFileSync(PROGRAMS[service], 'utf8'));
  files.syncAll();
}
