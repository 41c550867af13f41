// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState, type ReactNode } from "react";
import { Notice } from "./states";

interface Toast {
  message: string;
  tone: "success" | "warning";
}

const SHOWN_MILLIS = 4000;

let show: ((toast: Toast) => void) | undefined;

/** Confirms an action briefly. An error belongs next to what failed, where it stays. */
export function toast(message: string, tone: Toast["tone"] = "success"): void {
  show?.({ message, tone });
}

export function Toasts(): ReactNode {
  const [current, setCurrent] = useState<Toast>();
  useEffect(() => {
    show = setCurrent;
    const timer = setTimeout(() => setCurrent(undefined), SHOWN_MILLIS);
    return () => clearTimeout(timer);
  }, [current]);
  return (
    <div className="toasts" role="status" data-react-aria-top-layer>
      {current && <Notice tone={current.tone}>{current.message}</Notice>}
    </div>
  );
}
