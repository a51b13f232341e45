import {
  ETCD,
  POSTGRES,
  PYTHON,
  REDIS,
  type Requirement,
  SUPERUSER,
  TRACING,
  TUN,
} from '../suite/requirements.ts';

/** The names that a page may use in `<!-- needs: ... -->`, besides `npm:PACKAGE`. */
export const NEEDS: Readonly<Record<string, readonly Requirement[]>> = {
  tracing: [TRACING],
  postgres: [TRACING, POSTGRES],
  etcd: [TRACING, ETCD],
  redis: [TRACING, REDIS],
  python: [TRACING, PYTHON],
  root: [SUPERUSER, TUN],
};
