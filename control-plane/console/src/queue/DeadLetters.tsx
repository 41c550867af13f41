// SPDX-License-Identifier: Apache-2.0
import { MailCheck, RotateCw, Trash2 } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { Checkbox } from "../ui/fields";
import { Card } from "../ui/layout";
import { EmptyState } from "../ui/states";
import { DialogButton } from "./actions";
import { BulkDialog, type BulkKind } from "./BulkDialog";
import { ListTable, MESSAGE_FIELDS, useFilters, useList } from "./lists";
import { MessageSubject } from "./Messages";
import { StatusBadge, UserText, When } from "./parts";
import type { DeadLetter } from "./types";

const FIELDS = [...MESSAGE_FIELDS, { value: "responseStatus", label: "Response status" }] as const;

export function DeadLetters(): ReactNode {
  const { canWriteData } = useCaller();
  const { parameters, isFiltered, controls } = useFilters(FIELDS);
  const list = useList<DeadLetter>("/dlq", "messages", { ...parameters, maxBodyBytes: 0 });
  const [checked, setChecked] = useState<readonly string[]>([]);
  const ids = list.query.data?.items.map((letter) => letter.dlqId) ?? [];
  // A selection must not turn into "all" when a refresh moves its rows off the page.
  const hasSelection = checked.length > 0;
  const scope = hasSelection ? `${checked.length} selected` : isFiltered ? "all matches" : "all";

  const bulk = (kind: BulkKind) => (onClose: () => void) => (
    <BulkDialog
      kind={kind}
      filters={hasSelection ? { dlqIds: checked.join() } : parameters}
      onClose={() => {
        setChecked([]);
        onClose();
      }}
    />
  );
  const checkbox = (label: string, own: readonly string[]): ReactNode => (
    <Checkbox
      label={<span className="visually-hidden">{label}</span>}
      isSelected={own.every((id) => checked.includes(id))}
      onChange={(isSelected) => setChecked(ids.filter((id) => (own.includes(id) ? isSelected : checked.includes(id))))}
    />
  );

  return (
    <Card
      title="Dead letters"
      description="Messages that have failed for good. Failed workflow runs are under Workflows."
      actions={
        ids.length > 0 && (
          <>
            <DialogButton label={`Retry ${scope}`} icon={RotateCw} dialog={bulk("Retry")} />
            <DialogButton label={`Delete ${scope}`} icon={Trash2} dialog={bulk("Delete")} />
          </>
        )
      }
      isFlush
    >
      <div className="row queue-toolbar" onChange={() => setChecked([])}>
        {controls}
      </div>
      <ListTable
        list={{
          ...list,
          setCursors: (cursors) => {
            setChecked([]);
            list.setCursors(cursors);
          },
        }}
        label="Dead letters"
        isFiltered={isFiltered}
        empty={
          <EmptyState icon={MailCheck} title="No dead letters">
            A message comes here when its last retry has failed.
          </EmptyState>
        }
        head={
          <>
            {canWriteData && <th className="queue-check">{checkbox("Select this page", ids)}</th>}
            <th>Message</th>
            <th>Response</th>
            <th className="number wide-only">Failed</th>
          </>
        }
        row={(letter) => (
          <tr key={letter.dlqId}>
            {canWriteData && <td className="queue-check">{checkbox(`Select ${letter.messageId}`, [letter.dlqId])}</td>}
            <MessageSubject message={letter} />
            <td>
              <StatusBadge status={letter.responseStatus} />
              {letter.responseBody && (
                <div className="muted small truncate queue-excerpt wide-only">
                  <UserText text={letter.responseBody} max={128} />
                </div>
              )}
            </td>
            <td className="number wide-only">
              <When time={letter.failedAt} />
            </td>
          </tr>
        )}
      />
    </Card>
  );
}
