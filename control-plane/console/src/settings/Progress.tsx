// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";

/** Work that the cluster does in the background. */
export function Progress({ title, children }: { title: string; children: ReactNode }): ReactNode {
  return (
    <div className="notice tone-accent settings-progress" role="status">
      <span className="spinner" />
      <div className="grow">
        <strong>{title}</strong>
        <p>{children}</p>
      </div>
    </div>
  );
}
