// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";

export function Logo(): ReactNode {
  return (
    <span className="logo">
      <img src="favicon.svg" alt="" width={26} height={26} />
      <span>Meridian</span>
    </span>
  );
}
