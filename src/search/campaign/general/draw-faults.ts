// The faults that also apply to a single node.
import { TARGETS } from '../../../../nemeses/shared/targets.ts';
import type { PlainParameters } from '../../../core/spec/plain-parameters.ts';
import { MILLISECOND, MINUTE } from '../../../core/world/nanos.ts';
import { isCluster } from './cluster.ts';
import {
  type FaultSetting,
  failovers,
  inTurn,
  intervalIn,
  milliseconds,
  type NemesisDraw,
  permitted,
  time,
  varied,
} from './fault-setting.ts';
import { ingredient } from './ingredients.ts';

const POWER_LOSS = ['lose-unsynced', 'torn-write'];

/** Peers restore what one node loses, so all nodes lose power at once. That is worst just after a response. */
const OUTAGE = { kinds: POWER_LOSS, targets: ['all'], on: ['response'] };

export const kills: NemesisDraw = (setting) =>
  varied('kill', setting, { ...briefly(setting), restart: true });

export const powerLosses: NemesisDraw = (setting) =>
  varied('disk', setting, {
    ...briefly(setting),
    kinds: POWER_LOSS,
    ...(setting.isBroad
      ? { targets: ['all', 'leader'], on: ['response'] }
      : setting.random.chance(1 / 2) && OUTAGE),
  });

export const outages: NemesisDraw = (setting) =>
  varied('disk', setting, {
    duration: time(setting, 'instant', 'recovery'),
    interval: time(setting, 'recovery'),
    ...OUTAGE,
  });

export const pauses: NemesisDraw = (setting) =>
  varied('pause', setting, {
    duration: failovers(setting, 1, 2.5),
    interval: intervalIn(setting),
    targets: ['leader', 'one', 'minority'],
  });

/** If every file fails, the log fails first, and the server stops before it meets any other error. So only a share of them does. */
export const diskErrors: NemesisDraw = (setting) => {
  const share = () => setting.random.pick([0.125, 0.25, 0.5, 1, 1]);
  return varied('disk', setting, {
    kinds: ['eio', 'enospc'],
    targets: setting.random.pick([['leader'], ['leader', 'one'], ['one', 'majority']]),
    eio: share(),
    share: share(),
    duration: failovers(setting, 1 / 2, 2),
    interval: intervalIn(setting),
  });
};

export const slowDisks: NemesisDraw = (setting) =>
  varied('disk', setting, {
    kinds: ['slow'],
    slow: time(setting, 'instant', 'pause'),
    duration: time(setting, 'pause', 'long'),
    interval: intervalIn(setting),
  });

/** The leader's syncs hang, while it still responds to requests that need no sync. Threads stall at their sites too. */
export const hangs: NemesisDraw = (setting) => [
  ...varied('disk', setting, {
    kinds: ['slow'],
    targets: ['leader'],
    slow: isCluster(setting.nodes) ? time(setting, 'long', 'longest') : time(setting, 'instant', 'long'),
    duration: time(setting, 'pause', 'long'),
    interval: time(setting, 'recovery'),
  }),
  ...trials('long', ['stall', 'partition'])(setting),
];

/** With all targets, the nemesis keeps to one minority. The majority carries on, so there is no recovery to wait for. */
export const corruption: NemesisDraw = (setting) =>
  varied(
    'disk',
    { ...setting, model: { ...setting.model, nodes: 'byzantine' } },
    {
      duration: time(setting, 'instant', 'pause'),
      interval: time(setting, 'pause'),
      kinds: ['bit-flip', 'truncate'],
      targets: [...TARGETS],
      files: setting.cell.system.checksummedFiles!,
    },
  );

/** Wall clocks only: a clock that runs fast ends leases early by design. */
export const clockSkew: NemesisDraw = (setting) => {
  const bump = Math.min(setting.model.clockError ?? MINUTE, MINUTE);
  return varied('clock', setting, {
    kinds: setting.random.chance(3 / 4) ? ['bump'] : ['bump', 'strobe'],
    targets: ['one', 'leader', 'majority', 'all'],
    bump: milliseconds(Math.max(MILLISECOND, bump - (bump % MILLISECOND))),
    duration: failovers(setting, 1, 2),
    interval: failovers(setting, 1 / 4, 1),
  });
};

/** Slow links stretch the steps of a protocol, so that other faults fall between them. */
const slowLinks: NemesisDraw = (setting) =>
  varied('packet', setting, {
    kinds: ['delay'],
    targets: ['all'],
    delay: failovers(setting, 1 / 64, 1 / 16),
    duration: milliseconds(setting.timeLimit),
    interval: time(setting, 'brief'),
  });

export const linkFaults: NemesisDraw = inTurn(
  (setting) => (setting.nodes > 1 && !setting.isBroad ? slowLinks(setting) : []),
  ...['packet', 'reconnect'].map(
    (name): NemesisDraw =>
      (setting) =>
        varied(name, setting, {
          duration: time(setting, 'brief', 'recovery'),
          interval: intervalIn(setting),
        }),
  ),
);

export const lostResponses: NemesisDraw = (setting) =>
  permitted('reconnect', setting, { kind: 'lost-responses', between: ['clients'], interval: '500ms' });

/** These faults mask each other: a disk error excuses an exit, and a power loss may cause a documented loss that hides later losses. */
const SITE_KINDS = [
  ['power-loss'],
  ['kill'],
  ['eio', 'enospc', 'power-loss'],
  ['kill', 'stall', 'power-loss'],
];

/** Trials at sites. A trial is repeated after `interval`. */
export function trials(interval: 'pause' | 'long', only?: readonly string[]): NemesisDraw {
  return inTurn(
    ...(only ? [only] : SITE_KINDS).map(
      (kinds): NemesisDraw =>
        (setting) =>
          permitted('sites', setting, {
            kinds,
            interval: time(setting, interval),
            longest: time(setting, 'longest'),
          }),
    ),
  );
}

/** Some or most of the maintenance operations, each with a nemesis and a pace of its own, so that they overlap. */
export const maintenance: NemesisDraw = (setting) => {
  const { random } = setting;
  const names = random.shuffle(operationsIn(setting));
  const limit = random.pick([1, 4, 16]);
  return names
    .filter((_, i) => i === 0 || setting.isBroad || random.chance(limit / (limit + names.length)))
    .flatMap((operations) =>
      permitted('maintenance', setting, {
        kinds: ['operation'],
        operations,
        interval: time(setting, 'brief', 'recovery'),
      }),
    );
};

/** Each kind of traffic has several episodes in a run. */
export const traffic: NemesisDraw = (setting) =>
  (setting.cell.maintenanceRules?.traffic ?? []).flatMap((operations) =>
    permitted('maintenance', setting, {
      kinds: ['traffic'],
      operations,
      interval: milliseconds(setting.timeLimit / setting.random.between(4, 12)),
    }),
  );

/** A maintenance operation fails with a disk error, and is retried. */
export const retries: NemesisDraw = (setting) => {
  const operations = operationsIn(setting).join('+');
  const pace = { duration: time(setting, 'recovery', 'long'), interval: time(setting, 'brief', 'pause') };
  return operations === ''
    ? []
    : permitted('maintenance', setting, { kinds: ['retry'], operations, ...pace });
};

export const restarts: NemesisDraw = (setting) =>
  permitted('maintenance', setting, {
    kinds: ['restart'],
    interval: setting.interval ? intervalIn(setting) : time(setting, 'pause', 'recovery'),
  });

/** The maintenance operations that a run may use. */
function operationsIn({ cell: { operations = [] }, deployment, nodes, avoided }: FaultSetting): string[] {
  return operations
    .filter((name) => !avoided.has(ingredient('operation', name)))
    .filter((name) => nodes > 1 || !deployment.maintenance?.[name]?.needsPeers);
}

function briefly(setting: FaultSetting): PlainParameters {
  return { duration: failovers(setting, 1 / 16, 1), interval: intervalIn(setting) };
}
