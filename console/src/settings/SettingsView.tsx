// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";

export default function SettingsView(): ReactNode {
  return null;
}
