// SPDX-License-Identifier: Apache-2.0
import { useEffect } from "react";

/** Names the browser's tab after the view. */
export function useTitle(title: string): void {
  useEffect(() => {
    document.title = `${title} · Meridian`;
  }, [title]);
}
