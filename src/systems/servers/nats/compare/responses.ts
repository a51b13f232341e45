// Reduces JetStream's responses to the fields that a cluster and a single server have in common.

import { shortened } from '../../shared/shortened.ts';
import { type Body, isDraining } from './streams.ts';

export interface StreamInfo {
  readonly config: Body & { readonly name: string };
  readonly state: Body & { readonly messages: number; readonly last_seq: number };
}

export interface ConsumerInfo {
  readonly name: string;
  readonly config: Body;
}

export interface StoredMessage {
  readonly subject: string;
  readonly seq: number;
  readonly time: string;
  readonly hdrs?: string;
  readonly data?: string;
}

export function configOf({ num_replicas: _, metadata: _metadata, ...config }: Body): Body {
  return config;
}

/** The state of a draining stream depends on timing, apart from its last sequence number. */
export function streamOf({ config, state }: StreamInfo): Body {
  const { messages, bytes, first_seq, last_seq, num_subjects = 0, subjects } = state;
  // Servers disagree on the first sequence number of an empty stream, which has no meaning.
  const retained = { messages, bytes, num_subjects, subjects, ...(messages > 0 && { first_seq }) };
  return { config: configOf(config), last_seq, ...(!isDraining(config.name) && retained) };
}

export function messageOf({ subject, seq, time, hdrs = '', data = '' }: StoredMessage): Body {
  const headers = atob(hdrs).split('\r\n').slice(1).filter(Boolean);
  return { seq, subject, headers, data: shortened(atob(data)), _time: time };
}
