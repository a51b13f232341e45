import type { Findings } from './findings.ts';
import type { Lookup } from './interpolate.ts';
import type { DataMap } from './located.ts';

/** The state that all steps of the reader share. */
export interface ReadContext {
  /** The variables to interpolate. */
  readonly lookup: Lookup;
  readonly findings: Findings;
}

/** The context for loading files. */
export interface LoadContext extends ReadContext {
  /** The base directory of relative paths. */
  readonly folder: string;
}

export interface FileContext extends LoadContext {
  readonly file: string;
}

/** The context for reading a service. */
export interface ServiceContext extends ReadContext {
  /** The whole project, for its volumes, networks, configs and secrets. */
  readonly project: DataMap;
}
