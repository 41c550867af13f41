// SPDX-License-Identifier: Apache-2.0
import { useSyncExternalStore } from "react";

function onChange(listener: () => void): () => void {
  document.addEventListener("visibilitychange", listener);
  return () => document.removeEventListener("visibilitychange", listener);
}

const isVisible = (): boolean => document.visibilityState !== "hidden";

export function useIsVisible(): boolean {
  return useSyncExternalStore(onChange, isVisible);
}

/** Resolves once the tab is visible. A loop of requests awaits it before each one, so that a hidden tab is silent. */
export function whenVisible(): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (isVisible()) {
        unsubscribe();
        resolve();
      }
    };
    const unsubscribe = onChange(check);
    check();
  });
}
