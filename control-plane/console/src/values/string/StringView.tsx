// SPDX-License-Identifier: Apache-2.0
import { keepPreviousData, useMutation, useQuery } from "@tanstack/react-query";
import { Download, Pencil } from "lucide-react";
import { useState, type ReactNode } from "react";
import { concatBytes } from "../../lib/bytes";
import { download } from "../../lib/download";
import { formatCount } from "../../lib/format";
import { Button, IconButton } from "../../ui/Button";
import { BytesText } from "../../ui/BytesText";
import { messageOf, Notice, QueryView } from "../../ui/states";
import { BytesViewer, type Format } from "../bytes/BytesViewer";
import { bytesOf, draftOf, type Draft } from "../bytes/draft";
import { DraftField, FileButton } from "../bytes/DraftField";
import { labelOf } from "../bytes/ElementCell";
import { fileNameOf } from "../bytes/files";
import { useValue } from "../common/context";
import { EditDialog } from "../common/dialogs";
import { KeyGone } from "../common/PagedTable";
import { readPage, readWhole, replacePage, replaceWhole, type StringPage } from "./commands";

function ReplaceDialog({ title, page, initial }: { title: string; page: StringPage; initial: Draft }): ReactNode {
  const { target } = useValue();
  const [draft, setDraft] = useState(initial);
  return (
    <EditDialog
      title={title}
      seen={page}
      save={(expected) => replaceWhole(target, expected, bytesOf(draft))}
      conflict={{
        reload: async () => (await readPage(target, 0)) ?? undefined,
        show: ({ bytes }) => <BytesText bytes={bytes} max={2048} />,
      }}
    >
      <DraftField label="Value" draft={draft} onChange={setDraft} rows={12} autoFocus />
    </EditDialog>
  );
}

/** Offers no overwriting after a conflict, since the page's bytes may have moved. */
function EditPageDialog({ page, initial }: { page: StringPage; initial: Draft }): ReactNode {
  const { target } = useValue();
  const [draft, setDraft] = useState(initial);
  return (
    <EditDialog title="Edit this page" seen={page} save={(expected) => replacePage(target, expected, bytesOf(draft))}>
      <p className="muted">
        Bytes {formatCount(page.start)} to {formatCount(page.start + page.bytes.length - 1)}. The rest of the value
        stays as it is.
      </p>
      <DraftField label="Value" draft={draft} onChange={setDraft} rows={12} autoFocus />
    </EditDialog>
  );
}

function LoadedString({ page, onPage }: { page: StringPage; onPage: (index: number) => void }): ReactNode {
  const { target, canWrite, openDialog } = useValue();
  const save = useMutation({
    mutationFn: async () => download(fileNameOf(target.key, "bin"), await readWhole(target)),
  });
  const isWhole = page.bytes.length === page.total;
  const edit = (format: Format): void => {
    const initial = draftOf(page.bytes, format === "hex" ? "hex" : "text");
    openDialog(
      isWhole ? (
        <ReplaceDialog title={`Edit the value of ${labelOf(target.key)}`} page={page} initial={initial} />
      ) : (
        <EditPageDialog page={page} initial={initial} />
      ),
    );
  };
  const actions = (format: Format): ReactNode => (
    <>
      <IconButton icon={Download} label="Download" isPending={save.isPending} onPress={() => save.mutate()} />
      {canWrite && (
        <>
          <FileButton
            label="Upload"
            onChange={(file) =>
              openDialog(<ReplaceDialog title="Replace the whole value" page={page} initial={file} />)
            }
          />
          <Button size="sm" icon={Pencil} onPress={() => edit(format)}>
            {isWhole ? "Edit" : "Edit page"}
          </Button>
        </>
      )}
    </>
  );
  return (
    <BytesViewer
      page={page}
      onPage={onPage}
      readWhole={async () => concatBytes(await readWhole(target))}
      actions={actions}
    >
      {save.error && <Notice tone="danger">{messageOf(save.error)}</Notice>}
      {page.cardinality !== undefined && (
        <Notice>
          A HyperLogLog that has counted about <strong>{formatCount(page.cardinality)}</strong> distinct elements.
        </Notice>
      )}
    </BytesViewer>
  );
}

export function StringView(): ReactNode {
  const { target, queryKey } = useValue();
  const [index, setIndex] = useState(0);
  const query = useQuery({
    queryKey: [...queryKey, index],
    queryFn: ({ signal }) => readPage(target, index, signal),
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  return (
    <QueryView query={query} what="the value">
      {(page) => (page === null ? <KeyGone /> : <LoadedString page={page} onPage={setIndex} />)}
    </QueryView>
  );
}
