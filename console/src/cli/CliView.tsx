// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";

export default function CliView(): ReactNode {
  return null;
}
