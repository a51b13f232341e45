import { byzantine } from './byzantine.ts';
import { churn } from './churn/churn.ts';
import { clock } from './clock.ts';
import { disk } from './disk.ts';
import { kill } from './kill.ts';
import { lag } from './lag.ts';
import { maintenance } from './maintenance.ts';
import { membership } from './membership.ts';
import type { Nemesis } from './nemesis.ts';
import { packet } from './packet.ts';
import { partition } from './partition.ts';
import { pause } from './pause.ts';
import { reconnect } from './reconnect.ts';
import { recoveries } from './recoveries/recoveries.ts';
import { sites } from './sites.ts';
import { swarm } from './swarm.ts';

/** The built-in nemeses, by name. */
export const nemeses: Readonly<Record<string, Nemesis>> = {
  partition,
  packet,
  reconnect,
  clock,
  kill,
  pause,
  disk,
  lag,
  churn,
  recoveries,
  sites,
  membership,
  maintenance,
  byzantine,
  swarm,
};
