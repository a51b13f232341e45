/** Well-known ports: entries of `/etc/services`, and the services that database and queue clients look up through SRV records. */
export const SERVICES: Readonly<Record<string, number>> = {
  ssh: 22,
  smtp: 25,
  domain: 53,
  http: 80,
  ntp: 123,
  imap: 143,
  ldap: 389,
  https: 443,
  ldaps: 636,
  mqtt: 1883,
  'etcd-client': 2379,
  'etcd-server': 2380,
  mysql: 3306,
  nats: 4222,
  sip: 5060,
  'xmpp-client': 5222,
  'xmpp-server': 5269,
  postgresql: 5432,
  amqp: 5672,
  redis: 6379,
  kafka: 9092,
  mongodb: 27017,
};

/** The name of the service on a well-known port. */
export function serviceAt(port: number): string | undefined {
  return Object.keys(SERVICES).find((name) => SERVICES[name] === port);
}
