import { HTTP } from './http/http.ts';
import { MONGODB } from './mongodb/mongodb.ts';
import { MYSQL } from './mysql/mysql.ts';
import { POSTGRES } from './postgres/postgres.ts';
import type { Protocol } from './protocol.ts';
import { REDIS } from './redis/redis.ts';
import { SMTP } from './smtp/smtp.ts';

/** The network protocols that Momus decodes. */
export const PROTOCOLS: readonly Protocol[] = [HTTP, REDIS, MONGODB, SMTP, POSTGRES, MYSQL];
