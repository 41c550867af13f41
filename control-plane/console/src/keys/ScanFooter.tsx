// SPDX-License-Identifier: Apache-2.0
import { useRef, type ReactNode } from "react";
import { formatCount, plural } from "../lib/format";
import { Button } from "../ui/Button";
import { messageOf, Notice } from "../ui/states";
import { percentScanned } from "./KeyCursor";
import { ONE_STEP, TO_THE_END, type KeyScan, type ScanState } from "./KeyScan";

interface ScanFooterProps {
  scan: KeyScan;
  state: ScanState;
  /** The number of keys in the database, once known. */
  total?: number;
}

/** How far the scan has come, and the buttons that stop or continue it. */
export function ScanFooter({ scan, state, total }: ScanFooterProps): ReactNode {
  const { status, keys, examined } = state;
  const isFiltered = scan.filter.glob !== undefined || scan.filter.type !== undefined;
  const percent = total === undefined ? undefined : percentScanned(isFiltered ? examined : keys.length, total);
  const footer = useRef<HTMLDivElement>(null);
  const isScanning = status === "scanning";
  const canContinue = status === "paused" || status === "failed";

  function scanAll(): void {
    // The pressed button disappears, and the other one becomes "Stop".
    footer.current?.querySelector("button")?.focus();
    void scan.run(TO_THE_END);
  }

  function summary(): string {
    const found = isFiltered ? plural(keys.length, "match", "matches") : plural(keys.length, "key");
    if (total === undefined) {
      return status === "complete" ? found : `${found} so far`;
    }
    if (status === "complete") {
      return isFiltered ? `${found} in ${plural(total, "key")}` : found;
    }
    return isFiltered
      ? `${found} in about ${percent}% of ${plural(total, "key")}`
      : `${formatCount(keys.length)} of ${plural(Math.max(total, keys.length), "key")}`;
  }

  return (
    <div className="keys-footer" ref={footer}>
      {status === "full" && <Notice>The list is full. Narrow the filter to find the other keys.</Notice>}
      {status === "failed" && keys.length > 0 && (
        <Notice tone="danger">The scan was interrupted. {messageOf(state.error)}</Notice>
      )}
      {status !== "complete" && (
        <progress className="keys-progress" aria-label="Share of the database scanned" max={100} value={percent ?? 0} />
      )}
      <div className="row">
        <span className="keys-summary muted small" role="status" aria-busy={isScanning}>
          {summary()}
        </span>
        {/* One button for both, so that it keeps the focus. */}
        {(isScanning || canContinue) && (
          <Button size="sm" onPress={() => (isScanning ? scan.stop() : void scan.run(ONE_STEP))}>
            {isScanning ? "Stop" : "Scan more"}
          </Button>
        )}
        {canContinue && (
          <Button size="sm" onPress={scanAll}>
            Scan all
          </Button>
        )}
      </div>
    </div>
  );
}
