// SPDX-License-Identifier: Apache-2.0
import { CalendarClock, Eye, Plus, Trash2 } from "lucide-react";
import { useState, type ReactNode } from "react";
import { Link } from "wouter";
import { IconButton } from "../ui/Button";
import { Badge, Card } from "../ui/layout";
import { EmptyState } from "../ui/states";
import { ConfirmButton, DialogButton } from "./actions";
import { useAddresses } from "./addresses";
import { ListTable, useList } from "./lists";
import { ActionsHeader, StateBadge, Subject, UserText, When } from "./parts";
import { PauseButton } from "./PauseButton";
import { segment } from "./QueueClient";
import { NewScheduleDialog, ScheduleDialog } from "./ScheduleDialogs";
import type { Schedule } from "./types";

/** A tick for a URL group makes several messages. This shows the one that did worst. */
function LastResult({ schedule }: { schedule: Schedule }): ReactNode {
  const addresses = useAddresses();
  const results = Object.entries(schedule.lastScheduleStates ?? {});
  const worst =
    results.find(([, state]) => state.startsWith("FAIL")) ??
    results.find(([, state]) => state !== "SUCCESS") ??
    results[0];
  if (schedule.error !== undefined) {
    return (
      <div className="truncate queue-excerpt" title={schedule.error}>
        <Badge tone="danger">Not fired</Badge> <UserText text={schedule.error} />
      </div>
    );
  }
  return worst && schedule.lastScheduleTime ? (
    <Link href={addresses.message(worst[0])} className="queue-result">
      <StateBadge state={worst[1]} /> <When time={schedule.lastScheduleTime} />
    </Link>
  ) : (
    <span className="muted">None yet</span>
  );
}

function NextTick({ schedule }: { schedule: Schedule }): ReactNode {
  if (schedule.isPaused) {
    return <Badge tone="warning">Paused</Badge>;
  }
  return schedule.nextScheduleTime && <When time={schedule.nextScheduleTime} />;
}

export function Schedules(): ReactNode {
  const list = useList<Schedule>("/schedules", undefined, { omitBodies: "true" });
  const [opened, setOpened] = useState<string>();
  return (
    <Card
      title="Schedules"
      description="Each tick of a schedule publishes a message."
      actions={
        <DialogButton
          label="New schedule"
          icon={Plus}
          isPrimary
          dialog={(onClose) => <NewScheduleDialog onClose={onClose} />}
        />
      }
      isFlush
    >
      <ListTable
        list={list}
        label="Schedules"
        empty={
          <EmptyState icon={CalendarClock} title="No schedules">
            Create one to call a URL at the times of a cron expression.
          </EmptyState>
        }
        head={
          <>
            <th>Schedule</th>
            <th className="wide-only">Cron</th>
            <th className="wide-only">Last result</th>
            <th>Next tick</th>
            <ActionsHeader />
          </>
        }
        row={(schedule) => {
          const id = schedule.scheduleId;
          return (
            <tr key={id}>
              <Subject title={id} details={[schedule.destination]} />
              <td className="wide-only truncate queue-excerpt">
                <UserText text={schedule.cron} />
              </td>
              <td className="wide-only">
                <LastResult schedule={schedule} />
              </td>
              <td>
                <NextTick schedule={schedule} />
              </td>
              <td className="number">
                <IconButton icon={Eye} label={`Show ${id}`} onPress={() => setOpened(id)} />
                <PauseButton path="/schedules" name={id} isPaused={schedule.isPaused} />
                <ConfirmButton
                  label="Delete"
                  icon={Trash2}
                  subject={id}
                  question="Delete this schedule?"
                  change={(queue) => queue.delete(`/schedules/${segment(id)}`).then(() => "Deleted the schedule")}
                >
                  <code>{id}</code> fires no more. Messages that it has published are still delivered.
                </ConfirmButton>
              </td>
            </tr>
          );
        }}
      />
      {opened !== undefined && <ScheduleDialog id={opened} onClose={() => setOpened(undefined)} />}
    </Card>
  );
}
