// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { Notice } from "./states";

/** Names the nodes that did not answer, if any. The children say what that leaves out. */
export function MissingNodes({ nodes = [], children }: { nodes?: readonly string[]; children: ReactNode }): ReactNode {
  return (
    nodes.length > 0 && (
      <Notice tone="warning">
        No answer from {nodes.join(", ")}. {children}
      </Notice>
    )
  );
}
