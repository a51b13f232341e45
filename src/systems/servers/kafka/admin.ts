// The requests of Kafka's admin client that Momus needs. Any broker accepts them, and forwards changes to the controller.
import type { NodeLocation } from '../toolkit.ts';
import { END, type Fields, int, list, type Reader, request, text } from './wire.ts';

/** How long the controller may take for a change, in ms. */
const CHANGE_TIMEOUT = int(4, 4_000);

const FALSE = int(1, 0);
const TOPIC_EXISTS = 36;
const ELECTION_NOT_NEEDED = 84;

/** A partition as one broker knows it. Brokers are identified by their node numbers. */
export interface Partition {
  readonly topic: string;
  readonly index: number;
  /** -1 if there is none. */
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
}

/** Returns the brokers that are not fenced, and the partitions of these topics. Default: of all topics. */
export async function metadata(
  { address }: NodeLocation,
  topics?: readonly string[],
): Promise<{ readonly brokers: number[]; readonly partitions: Partition[] }> {
  const names = topics === undefined ? END : list(topics.map((name) => [text(name), END]));
  const response = await call(address, 3, 9, [names, FALSE, FALSE, FALSE]);
  const int32 = () => response.int(4);
  const brokers = response.structures(() => {
    const [id, _host, _port, _rack] = [int32(), response.text(), int32(), response.text()];
    return id;
  });
  const [_cluster, _controller] = [response.text(), int32()];
  const partitions = response.structures(() => {
    const [_error, topic, _isInternal] = [response.int(2), response.text(), response.int(1)];
    const own = response.structures((): Partition => {
      const [_partitionError, index, leader, _epoch] = [response.int(2), int32(), int32(), int32()];
      const [replicas, inSync, _offline] = [response.list(int32), response.list(int32), response.list(int32)];
      return { topic, index, leader, replicas, inSync };
    });
    // The authorized operations.
    int32();
    return own;
  });
  return { brokers, partitions: partitions.flat() };
}

/** Creates a topic with one partition, unless it exists. */
export async function createTopic(
  { address }: NodeLocation,
  name: string,
  replicas: readonly number[],
): Promise<void> {
  const assignment = list([[int(4, 0), list(replicas.map((id) => int(4, id))), END]]);
  const topic = [text(name), int(4, -1), int(2, -1), assignment, list([]), END];
  const response = await call(address, 19, 5, [list([topic]), CHANGE_TIMEOUT, FALSE]);
  response.list(() => [response.text(), response.outcome(TOPIC_EXISTS)]);
}

/** Whether there is a coordinator for groups, or for transactions. The first request creates its internal topic. */
export async function hasCoordinator(
  { address }: NodeLocation,
  of: 'group' | 'transaction',
): Promise<boolean> {
  const response = await call(address, 10, 3, [text('momus'), int(1, of === 'group' ? 0 : 1)]);
  return response.int(2) === 0;
}

/** Starts to move a partition to these replicas. The first is the preferred leader. */
export async function reassign(
  { address }: NodeLocation,
  { topic, index }: Partition,
  replicas: readonly number[],
): Promise<void> {
  const partition = [int(4, index), list(replicas.map((id) => int(4, id))), END];
  const response = await call(address, 45, 0, [
    CHANGE_TIMEOUT,
    list([[text(topic), list([partition]), END]]),
  ]);
  response.outcome();
  response.list(() => [response.text(), response.list(() => [response.int(4), response.outcome()])]);
}

/** Makes the preferred replica of a partition its leader. */
export async function electPreferred({ address }: NodeLocation, { topic, index }: Partition): Promise<void> {
  const partitions = list([[text(topic), list([int(4, index)]), END]]);
  const response = await call(address, 43, 2, [int(1, 0), partitions, CHANGE_TIMEOUT]);
  const code = response.int(2);
  if (code !== 0) throw new Error(`Kafka error ${code}`);
  response.list(() => [
    response.text(),
    response.list(() => [response.int(4), response.outcome(ELECTION_NOT_NEEDED)]),
  ]);
}

/** Changes some settings of a topic. */
export async function configureTopic(
  { address }: NodeLocation,
  topic: string,
  settings: Readonly<Record<string, string | number>>,
): Promise<void> {
  const [topicResource, set] = [int(1, 2), int(1, 0)];
  const changes = Object.entries(settings).map(([name, value]) => [text(name), set, text(`${value}`), END]);
  const response = await call(address, 44, 1, [
    list([[topicResource, text(topic), list(changes), END]]),
    FALSE,
  ]);
  response.list(() => response.outcome());
}

/** Raises `metadata.version` and every other feature, except the `kept` ones, to the highest level that a broker supports. */
export async function raiseFeatures({ address }: NodeLocation, kept: readonly string[]): Promise<void> {
  // Earlier versions of this request omit the features whose lowest level is 0.
  const versions = await request(address, 18, 4, [text('momus'), text('1')]);
  const int16 = () => versions.int(2);
  const [_error, _apis, _throttle] = [
    int16(),
    versions.structures(() => [int16(), int16(), int16()]),
    versions.int(4),
  ];
  const supported = versions.tags().get(0)!;
  const ranges = supported.structures(() => [supported.text(), supported.int(2), supported.int(2)] as const);
  const updates = ranges
    .filter(([name, , highest]) => highest > 0 && !kept.includes(name))
    .map(([name, , highest]) => [text(name), int(2, highest), int(1, 1), END]);
  const response = await call(address, 57, 1, [CHANGE_TIMEOUT, list(updates), FALSE]);
  response.outcome();
  response.structures(() => [response.text(), response.outcome()]);
}

/** Sends a request whose response begins with its throttle time, and skips that field. */
async function call(address: string, api: number, version: number, body: Fields): Promise<Reader> {
  const response = await request(address, api, version, body);
  response.int(4);
  return response;
}
