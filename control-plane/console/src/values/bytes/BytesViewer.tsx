// SPDX-License-Identifier: Apache-2.0
import { ChevronLeft, ChevronRight } from "lucide-react";
import { useMemo, useState, type ReactNode } from "react";
import { toText, type Bytes } from "../../lib/bytes";
import { formatBytes, formatCount } from "../../lib/format";
import { IconButton } from "../../ui/Button";
import { CopyButton } from "../../ui/copy";
import { Segmented, type Option } from "../../ui/fields";
import { JsonCode } from "../common/JsonCode";
import { jsonProblem } from "../common/jsonSyntax";
import { JumpField } from "../common/PagedTable";
import { Decoded } from "./Decoded";
import { ENCODED_BYTES_MAX, isGzip, isMessagePack } from "./decoders";
import { toEscapedLines } from "./draft";
import { hexDump, PAGE_BYTES, pageCount, type BytesPage } from "./pages";

export type Format = "text" | "json" | "hex";

const FORMATS: Option<Format>[] = [
  { value: "text", label: "Text" },
  { value: "json", label: "JSON" },
  { value: "hex", label: "Hex" },
];

interface BytesViewerProps {
  page: BytesPage;
  onPage: (index: number) => void;
  /** Reads the whole value, to decode one that has several pages. */
  readWhole: () => Promise<Bytes>;
  /** The toolbar's buttons. */
  actions: (format: Format) => ReactNode;
  /** Shown above the content. */
  children?: ReactNode;
}

/** The page as text, unless it is binary, and the formats that suit it. */
function inspect({ bytes, total }: BytesPage): { text?: string; isJson: boolean; preferred: Format } {
  const text = toText(bytes);
  if (text === undefined || /[^\P{Cc}\r\n\t]/u.test(text)) {
    return { isJson: false, preferred: "hex" };
  }
  const isJson = bytes.length === total && /^\s*[[{]/.test(text) && jsonProblem(text) === undefined;
  return { text, isJson, preferred: isJson ? "json" : "text" };
}

/** The encoding that a binary value seems to have. Only its first page shows that. */
function encodingOf({ bytes, start, total }: BytesPage): string | undefined {
  if (start > 0 || total > ENCODED_BYTES_MAX) {
    return undefined;
  }
  return isGzip(bytes) ? "gzip" : isMessagePack(bytes) ? "MessagePack" : undefined;
}

function HexDump({ page }: { page: BytesPage }): ReactNode {
  const { offsets, hex, ascii } = useMemo(() => hexDump(page), [page]);
  return (
    <div className="value-hex">
      <pre className="muted">{offsets}</pre>
      <pre>{hex}</pre>
      <pre className="muted">{ascii}</pre>
    </div>
  );
}

/** One page of a string as text, formatted JSON or hex, with a toolbar and a footer. */
export function BytesViewer({ page, onPage, readWhole, actions, children }: BytesViewerProps): ReactNode {
  const { text, isJson, preferred } = useMemo(() => inspect(page), [page]);
  const [chosen, setChosen] = useState<Format | "decoded">();
  const encoding = text === undefined ? encodingOf(page) : undefined;
  const formats: Option<Format | "decoded">[] = [
    ...FORMATS.filter(({ value }) => value !== "json" || isJson),
    ...(encoding === undefined ? [] : [{ value: "decoded" as const, label: encoding }]),
  ];
  const format = formats.find(({ value }) => value === chosen)?.value ?? preferred;
  const index = Math.floor(page.start / PAGE_BYTES);
  const count = format === "decoded" ? 1 : pageCount(page.total);

  function content(): ReactNode {
    if (page.total === 0) {
      return <p className="value-code muted">The string is empty.</p>;
    }
    if (format === "decoded") {
      return <Decoded page={page} readWhole={readWhole} />;
    }
    if (format === "hex") {
      return <HexDump page={page} />;
    }
    const shown = text ?? toEscapedLines(page.bytes);
    return format === "json" ? <JsonCode text={shown} /> : <pre className="value-code value-text">{shown}</pre>;
  }

  return (
    <>
      <div className="value-toolbar">
        <Segmented label="Format" options={formats} value={format} onChange={setChosen} />
        <div className="value-toolbar-end">
          {text !== undefined && <CopyButton text={text} what={count === 1 ? "the value" : "this page"} />}
          {actions(format === "decoded" ? "hex" : format)}
        </div>
      </div>
      {children}
      <div className="value-body" key={index} role="group" aria-label="Content" tabIndex={0}>
        {content()}
      </div>
      <div className="value-footer">
        <span className="grow" role="status">
          {formatBytes(page.total)}
          {text === undefined && (format === "text" ? " · binary, shown with escapes" : " · binary")}
          {count > 1 && ` · page ${formatCount(index + 1)} of ${formatCount(count)}`}
        </span>
        {count > 1 && (
          <div className="value-pager">
            <JumpField label="Go to page" onJump={(to) => onPage(Math.min(Math.max(to, 1), count) - 1)} />
            <IconButton
              icon={ChevronLeft}
              label="Previous page"
              isDisabled={index === 0}
              onPress={() => onPage(index - 1)}
            />
            <IconButton
              icon={ChevronRight}
              label="Next page"
              isDisabled={index + 1 >= count}
              onPress={() => onPage(index + 1)}
            />
          </div>
        )}
      </div>
    </>
  );
}
