import type { FaultInjector, FaultKind, FieldType, KINDS } from './kinds.ts';
import type { Lie } from './lie.ts';
import type { LinkPolicy } from './link.ts';

export type { FaultKind } from './kinds.ts';

/** The name of a node: `n1`, `n2` ... Clients' addresses in the simulated network have this type too. */
export type NodeId = string;

/**
 * The name for all clients in grudges and links, in worlds where clients are not separate machines. Clients use
 * connections, so data that a partition blocks is delivered once it heals.
 */
export const CLIENTS: NodeId = 'clients';

/** Describes a partition, as in Jepsen: maps each node to the senders whose packets no longer reach it. */
export type Grudge = Readonly<Record<NodeId, readonly NodeId[]>>;

/** One directed link: sender, receiver. */
export type Link = readonly [from: NodeId, to: NodeId];

/** The fate of written but unsynced data in a power loss. */
export type UnsyncedFate = FaultOf<'disk/lose-unsynced'>['fate'];

/** A kind of damage to durable data. */
export type Corruption = FaultOf<'disk/corrupt'>['how'];

interface FieldTypes {
  readonly node: NodeId;
  readonly grudge: Grudge;
  readonly links: readonly Link[];
  readonly 'link policy': Partial<LinkPolicy>;
  readonly time: number;
  readonly number: number;
  readonly probability: number;
  readonly count: number;
  readonly index: number;
  readonly boolean: boolean;
  readonly text: string;
  readonly lies: readonly Lie[];
}

type ValueOf<F> = F extends `${infer T extends FieldType}?`
  ? FieldTypes[T]
  : F extends FieldType
    ? FieldTypes[F]
    : F extends readonly (infer V)[]
      ? V
      : never;

type OptionalIn<Fields> = { [F in keyof Fields]: Fields[F] extends `${string}?` ? F : never }[keyof Fields];

type WithFields<Kind, Fields> = { readonly kind: Kind } & {
  readonly [F in Exclude<keyof Fields, OptionalIn<Fields>>]: ValueOf<Fields[F]>;
} & { readonly [F in OptionalIn<Fields>]?: ValueOf<Fields[F]> };

/** A fault of one kind, with the fields that `KINDS` declares. */
export type FaultOf<Kind extends FaultKind> = {
  [K in Kind]: WithFields<K, (typeof KINDS)[K]['fields']>;
}[Kind];

/** A fault or a repair as plain data: a `kind` and its parameters. Times are in nanoseconds. */
export type Fault = FaultOf<FaultKind>;

/** A fault of the `maintenance` nemesis. */
export type MaintenanceFault = Extract<Fault, { readonly kind: `maintenance/${string}` }>;

/** Whether a fault is a maintenance operation, a graceful restart or an upgrade. */
export function isMaintenance(fault: Fault): fault is MaintenanceFault {
  return fault.kind.startsWith('maintenance/');
}

/** Kinds that end other faults. */
export type RepairKind = {
  [K in FaultKind]: (typeof KINDS)[K] extends { readonly repair: infer Repair extends FaultKind }
    ? Repair
    : never;
}[FaultKind];

type KindIn<World extends FaultInjector> = {
  [K in FaultKind]: (typeof KINDS)[K]['worlds'][World] extends true ? K : never;
}[FaultKind];

/** The faults and repairs that a world declares it supports. */
export type FaultIn<World extends FaultInjector> = Extract<Fault, { readonly kind: KindIn<World> }>;

/** Converts a nemesis operation to a fault: `f` is the kind, and `value` holds the other fields. */
export function faultOfOp(f: string, value: unknown): Fault {
  return { kind: f, ...(value as object) } as Fault;
}
