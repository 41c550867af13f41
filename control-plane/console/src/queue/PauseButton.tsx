// SPDX-License-Identifier: Apache-2.0
import { Pause, Play } from "lucide-react";
import type { ReactNode } from "react";
import { ActionButton } from "./actions";
import { segment } from "./QueueClient";

/** Pauses or resumes an item of the list at `path`. */
export function PauseButton({ path, name, isPaused }: { path: string; name: string; isPaused: boolean }): ReactNode {
  return (
    <ActionButton
      label={isPaused ? "Resume" : "Pause"}
      icon={isPaused ? Play : Pause}
      subject={name}
      change={async (queue) => {
        await queue.post(`${path}/${segment(name)}/${isPaused ? "resume" : "pause"}`);
        return `${isPaused ? "Resumed" : "Paused"} ${name}`;
      }}
    />
  );
}
