// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { KEY_TYPES } from "./keyTypes";

/** All badges have one width, so that the names after them line up. */
export function TypeBadge({ type }: { type: string }): ReactNode {
  const tone = KEY_TYPES.find(({ value }) => value === type)?.tone ?? "neutral";
  return <span className={`badge keys-type tone-${tone}`}>{type}</span>;
}
