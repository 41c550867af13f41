// SPDX-License-Identifier: Apache-2.0
import { Download } from "lucide-react";
import { useMemo, useState, type ReactNode } from "react";
import { toEscaped, type Bytes } from "../../lib/bytes";
import { download } from "../../lib/download";
import { formatBytes } from "../../lib/format";
import { Button, IconButton } from "../../ui/Button";
import { BytesText } from "../../ui/BytesText";
import { Dialog } from "../../ui/dialogs";
import { Badge } from "../../ui/layout";
import { useValue } from "../common/context";
import { isWhole, type Element } from "../common/paging";
import { BytesViewer } from "./BytesViewer";
import { fileNameOf } from "./files";
import { pageOf } from "./pages";

const CELL_BYTES = 200;
const LABEL_BYTES = 60;

/** Names an element in the label of a button. */
export function labelOf(bytes: Bytes): string {
  return toEscaped(bytes.subarray(0, LABEL_BYTES));
}

/** Shows bytes that are already loaded, page by page. */
export function BytesDialog(props: { title: string; bytes: Bytes; onClose: () => void }): ReactNode {
  const { title, bytes, onClose } = props;
  const { target } = useValue();
  const [index, setIndex] = useState(0);
  const page = useMemo(() => pageOf(bytes, index), [bytes, index]);
  const save = (): void => download(fileNameOf(target.key, "bin"), [bytes]);
  return (
    <Dialog title={title} isWide onClose={onClose}>
      <div className="value value-framed">
        <BytesViewer
          page={page}
          onPage={setIndex}
          readWhole={async () => bytes}
          actions={() => <IconButton icon={Download} label="Download" onPress={save} />}
        />
      </div>
      <div className="row dialog-actions">
        <Button onPress={onClose}>Close</Button>
      </div>
    </Dialog>
  );
}

/** One line of an element, which opens the whole. */
export function ElementCell({ title, element }: { title: string; element: Element }): ReactNode {
  const [opened, setOpened] = useState<Bytes>();
  const text = (
    <span className="truncate">
      <BytesText bytes={element.bytes} max={CELL_BYTES} />
    </span>
  );
  if (!isWhole(element)) {
    return (
      <span className="value-cell" title="This does not fit into one reply, so only its beginning is loaded.">
        {text}
        <Badge tone="warning">{formatBytes(element.length)}, over the reply limit</Badge>
      </span>
    );
  }
  return (
    <>
      <button type="button" className="value-cell" aria-haspopup="dialog" onClick={() => setOpened(element.bytes)}>
        {text}
        {element.length > CELL_BYTES && <Badge>{formatBytes(element.length)}</Badge>}
      </button>
      {opened && <BytesDialog title={title} bytes={opened} onClose={() => setOpened(undefined)} />}
    </>
  );
}
