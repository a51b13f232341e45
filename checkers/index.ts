export { type AvailabilityOptions, availability } from './any-run/availability.ts';
export { crashes } from './any-run/crashes.ts';
export { type ErrorGroup, errors } from './any-run/errors.ts';
export { type FailuresOptions, failures } from './any-run/failures.ts';
export { measured } from './any-run/measured.ts';
export { type Performance, type PhaseSummary, performance, type Timeline } from './any-run/performance.ts';
export { promises } from './any-run/promises.ts';
export type { Recovery } from './any-run/recovery.ts';
export { repetition } from './any-run/repetition.ts';
export { stats } from './any-run/stats.ts';
export {
  LEAST_SHARE,
  LEAST_SHARE_OF_SERVERS,
  type SuccessesOptions,
  successes,
} from './any-run/successes.ts';
export { vacuity } from './any-run/vacuity.ts';
export { type AtomicCommitOptions, atomicCommit } from './atomic-commit/atomic-commit.ts';
export { type BankOptions, bank } from './bank.ts';
export { type BroadcastOptions, broadcast } from './broadcast/broadcast.ts';
export { BROADCAST_LADDER, BROADCAST_LEVELS, type BroadcastLevel, type Rung } from './broadcast/levels.ts';
export { CATALOGUE, type CatalogueEntry } from './catalogue.ts';
export { type CausalLevel, causal, pram } from './causal/causal.ts';
export type { SessionGuarantee } from './causal/guarantee-violations.ts';
export { sessionGuarantees } from './causal/session-guarantees.ts';
export {
  type AcceptedBlindSpot,
  type Anomaly,
  type BlindSpot,
  type Budget,
  type Checker,
  type CheckOptions,
  type Compared,
  DEFAULT_BUDGET,
  type Edge,
  type OnlineChecker,
  type Validity,
  type Verdict,
} from './checker.ts';
export { clock } from './clock/clock.ts';
export { type ClockRules, NTP_RULES } from './clock/rules.ts';
export { type ClockConditionOptions, clockCondition } from './clock-condition/clock-condition.ts';
export { compose, runChecker, runCheckers, together } from './compose.ts';
export { type ConsensusOptions, consensus } from './consensus.ts';
export { counter } from './counters/counter.ts';
export { pnCounter } from './counters/pn-counter.ts';
export { echo } from './echo.ts';
export { byzantineAgreement } from './generals/byzantine-agreement.ts';
export { coordinatedAttack } from './generals/coordinated-attack.ts';
export { ANOMALIES, type AnomalyName } from './glossary/anomalies.ts';
export { OBJECT_MODELS, type ObjectModel, type ObjectModelName } from './glossary/object-models.ts';
export { TRANSACTION_MODELS } from './glossary/transaction-models.ts';
export type { Operation } from './history/operations.ts';
export { type KafkaOptions, kafka } from './kafka/kafka.ts';
export { type LinearizableOptions, linearizable } from './linearizable/linearizable.ts';
export type { Model, ModelOperation } from './linearizable/model.ts';
export { queueModel, stackModel } from './linearizable/models/containers.ts';
export { counterModel } from './linearizable/models/counter.ts';
export { keyValueModel } from './linearizable/models/key-value.ts';
export { mutexModel, semaphoreModel } from './linearizable/models/lock.ts';
export { multiRegisterModel } from './linearizable/models/multi-register.ts';
export { MODEL_NAMES, type ModelName } from './linearizable/models/named.ts';
export { setModel } from './linearizable/models/set.ts';
export type { OwnModel } from './linearizable/user-model.ts';
export { type LockOptions, lock } from './locks/lock.ts';
export { invariant } from './own/invariant.ts';
export { type MappedOperation, type Mapping, mapped } from './own/mapped.ts';
export { queue } from './queues/queue.ts';
export { type TotalQueueOptions, totalQueue } from './queues/total-queue.ts';
export { causalRegister } from './registers/causal-register.ts';
export { causalReverse } from './registers/causal-reverse.ts';
export { growingRegisters } from './registers/growing-registers.ts';
export { growingSessions } from './registers/growing-sessions.ts';
export { longFork } from './registers/long-fork.ts';
export { monotonic } from './registers/monotonic.ts';
export { regular } from './registers/regular.ts';
export { subkeys } from './registers/subkeys.ts';
export { convergence } from './replicated/convergence.ts';
export { replicatedCounter } from './replicated/counter.ts';
export type { ListLevel } from './replicated/list-order.ts';
export { replicatedRegister } from './replicated/register.ts';
export { replicatedMap, replicatedSet } from './replicated/set.ts';
export { strongEventual } from './replicated/strong-eventual.ts';
export { replicatedText } from './replicated/text.ts';
export { type SequentialOptions, sequential } from './sequential/sequential.ts';
export { set } from './sets/set.ts';
export { type SetFullOptions, setFull } from './sets/set-full.ts';
export { spreading } from './sets/spreading.ts';
export { type SqlTransactionsOptions, sqlTransactions } from './sql/sql.ts';
export type { Quantiles } from './structures/quantiles.ts';
export { type Suited, suitedTo } from './suited.ts';
export { dirtyReads } from './tables/dirty-reads.ts';
export { exclusiveInserts } from './tables/exclusive-inserts.ts';
export { groups } from './tables/groups.ts';
export { ledger } from './tables/ledger.ts';
export { records } from './tables/records.ts';
export { strongReads } from './tables/strong-reads.ts';
export { versions } from './tables/versions.ts';
export { type ListAppendOptions, listAppend } from './transactions/list-append.ts';
export {
  CONSISTENCY_MODELS,
  type ConsistencyModel,
  MODEL_ALIASES,
} from './transactions/models.ts';
export { type RwRegisterOptions, rwRegister } from './transactions/rw-register.ts';
export { type SerializableOptions, serializable } from './transactions/serializable.ts';
export { uniqueIds } from './unique-ids.ts';
