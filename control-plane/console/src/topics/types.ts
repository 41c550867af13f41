// SPDX-License-Identifier: Apache-2.0
// The results of the routes below /v2/kafka. Offsets are decimal strings, and records' bytes are base64.

export interface Topic {
  topic_name: string;
  partitions: number;
  retention_time: number;
  retention_size: number;
  max_message_size: number;
  cleanup_policy: string;
  /** Those that have been set. */
  configs: Record<string, string>;
  records: number;
  current_storage: number;
}

export interface Partition {
  partition: number;
  start_offset: string;
  end_offset: string;
  bytes: number;
  last_append_time: number;
}

export interface TopicStatistics {
  partitions: Partition[];
}

export interface TopicRecord {
  partition: number;
  offset: string;
  timestamp: number;
  key?: string;
  key_size: number;
  /** Only the part that was asked for. Absent for a tombstone. */
  value?: string;
  value_size: number;
  headers: { key: string; value?: string }[];
  headers_truncated: boolean;
}

export interface RecordPage {
  records: TopicRecord[];
  from_offset: string;
  next_offset: string;
  start_offset: string;
  end_offset: string;
}

export interface GroupPage {
  groups: { name: string; members: number; topics: string[]; lag: number }[];
  next?: string;
}

export interface GroupMember {
  member_id: string;
  instance_id?: string;
  client_id: string;
  host: string;
  assignment: Record<string, number[]>;
}

export interface Group {
  name: string;
  protocol: string;
  state: string;
  members: GroupMember[];
  offsets: { topic: string; partition: number; offset: string; end_offset: string; lag: number }[];
  lag: number;
}
