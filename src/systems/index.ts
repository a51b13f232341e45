import type { System } from '../core/world/system.ts';
import { maelstrom } from '../worlds/stdio/maelstrom/system.ts';
import { simSystems } from './algorithms/registry.ts';
import { linuxSystems } from './servers/registry.ts';

/** All built-in systems, by name. */
export const systems: Readonly<Record<string, System>> = { ...simSystems, ...linuxSystems, maelstrom };
