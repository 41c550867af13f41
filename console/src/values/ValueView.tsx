// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import type { Bytes } from "../lib/bytes";

export interface ValueViewProps {
  name: Bytes;
  /** As `SCAN ... WITHTYPE` names it: string, hash, list, set, zset, stream or json. */
  type: string;
  /** Called after each change, which may also have removed the key. */
  onChanged: () => void;
}

/** The viewer and editor of one key's value. */
export const ValueView: (props: ValueViewProps) => ReactNode = () => null;
