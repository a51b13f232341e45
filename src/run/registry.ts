import { CATALOGUE } from '../../checkers/catalogue.ts';
import { nemeses } from '../../nemeses/index.ts';
import { workloads } from '../../workloads/index.ts';
import type { Registry } from '../core/spec/registry.ts';
import { systems } from '../systems/index.ts';

/** Everything built in that a spec can name. This is the only place where names are joined to what they stand for. */
export const registry: Registry = {
  systems,
  workloads,
  nemeses,
  checkers: Object.fromEntries(Object.entries(CATALOGUE).map(([name, { create }]) => [name, create])),
};
