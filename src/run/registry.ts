import { CATALOGUE } from '../../checkers/catalogue.ts';
import { nemeses } from '../../nemeses/index.ts';
import { workloads } from '../../workloads/index.ts';
import type { Registry } from '../core/spec/registry.ts';
import { systems } from '../systems/index.ts';

/** The built-in systems, workloads, nemeses and checkers, by name. */
export const registry: Registry = {
  systems,
  workloads,
  nemeses,
  checkers: Object.fromEntries(Object.entries(CATALOGUE).map(([name, { create }]) => [name, create])),
};
