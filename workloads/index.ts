import { append } from './append.ts';
import { bank } from './bank.ts';
import { broadcast } from './broadcast.ts';
import { cap } from './cap.ts';
import { clock } from './clock.ts';
import { compare } from './compare.ts';
import { consensus } from './consensus.ts';
import { counter } from './counter.ts';
import { echo } from './echo.ts';
import { events } from './events.ts';
import { generals } from './generals.ts';
import { kafka } from './kafka.ts';
import { lease } from './lease.ts';
import { likes } from './likes.ts';
import { lock } from './lock.ts';
import { longFork } from './long-fork.ts';
import { queue } from './queue.ts';
import { register } from './register.ts';
import { replicatedCounter } from './replicated/replicated-counter.ts';
import { replicatedMap } from './replicated/replicated-map.ts';
import { replicatedRegister } from './replicated/replicated-register.ts';
import { replicatedSet } from './replicated/replicated-set.ts';
import { rwRegister } from './rw-register.ts';
import { set } from './set.ts';
import type { Workload } from './shared/workload.ts';
import { sql } from './sql.ts';
import { text } from './text.ts';
import { transfer } from './transfer.ts';
import { twoGenerals } from './two-generals.ts';
import { uniqueIds } from './unique-ids.ts';
import { watch } from './watch.ts';

export type { Workload, WorkloadOptions } from './shared/workload.ts';

/** The built-in workloads, by name. */
export const workloads: Readonly<Record<string, Workload>> = {
  register,
  set,
  append,
  'rw-register': rwRegister,
  sql,
  bank,
  queue,
  kafka,
  counter,
  likes,
  'unique-ids': uniqueIds,
  echo,
  'long-fork': longFork,
  broadcast,
  consensus,
  cap,
  lock,
  clock,
  events,
  generals,
  'two-generals': twoGenerals,
  transfer,
  'replicated-counter': replicatedCounter,
  'replicated-set': replicatedSet,
  'replicated-register': replicatedRegister,
  'replicated-map': replicatedMap,
  text,
  watch,
  lease,
  compare,
};
