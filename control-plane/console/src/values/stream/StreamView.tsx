// SPDX-License-Identifier: Apache-2.0
import { useState, type ReactNode } from "react";
import { Segmented, type Option } from "../../ui/fields";
import { Entries } from "./Entries";
import { Groups } from "./Groups";

type Part = "entries" | "groups";

const PARTS: Option<Part>[] = [
  { value: "entries", label: "Entries" },
  { value: "groups", label: "Groups" },
];

export function StreamView(): ReactNode {
  const [part, setPart] = useState<Part>("entries");
  // Each part adds its own controls to this toolbar, which stays mounted and so keeps the focus.
  const [toolbar, setToolbar] = useState<HTMLElement | null>(null);
  return (
    <>
      <div className="value-toolbar">
        <Segmented label="Part of the stream" options={PARTS} value={part} onChange={setPart} />
        <div className="value-toolbar-slot" ref={setToolbar} />
      </div>
      {toolbar && (part === "entries" ? <Entries toolbar={toolbar} /> : <Groups toolbar={toolbar} />)}
    </>
  );
}
