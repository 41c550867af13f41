// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from "react";
import { whenVisible } from "./visibility";

/** Work that advances in steps, such as a scan. */
export interface Stepped {
  isComplete: boolean;
  /** Must change nothing once the signal is aborted. */
  step: (signal: AbortSignal) => Promise<void>;
}

export interface Steps {
  isRunning: boolean;
  error?: unknown;
  /** Runs until the work is complete, or until the budget is used. */
  run: () => void;
  stop: () => void;
}

/** Runs up to `budget` steps at a time, and renders after each. It pauses while the tab is hidden. */
export function useSteps(work: Stepped, budget: number, startsAtOnce = false): Steps {
  const [{ isRunning, error }, setState] = useState<{ isRunning: boolean; error?: unknown }>({
    isRunning: startsAtOnce,
  });
  const [, setCount] = useState(0);
  useEffect(() => {
    if (!isRunning) {
      return;
    }
    const controller = new AbortController();
    const { signal } = controller;
    async function run(): Promise<void> {
      for (let left = budget; left > 0 && !work.isComplete; left--) {
        await whenVisible();
        signal.throwIfAborted();
        await work.step(signal);
        setCount((count) => count + 1);
      }
    }
    run().then(
      () => signal.aborted || setState({ isRunning: false }),
      (failure: unknown) => signal.aborted || setState({ isRunning: false, error: failure }),
    );
    return () => controller.abort();
  }, [work, budget, isRunning]);
  return { isRunning, error, run: () => setState({ isRunning: true }), stop: () => setState({ isRunning: false }) };
}
