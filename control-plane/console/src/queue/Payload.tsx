// SPDX-License-Identifier: Apache-2.0
import { Download } from "lucide-react";
import { useMemo, type ReactNode } from "react";
import { fromBase64, fromText, toText, utf8Prefix, type Bytes } from "../lib/bytes";
import { download } from "../lib/download";
import { formatBytes } from "../lib/format";
import { IconButton } from "../ui/Button";
import { CopyButton } from "../ui/copy";
import { toEscapedLines } from "../values/bytes/draft";
import { JsonCode } from "../values/common/JsonCode";
import { jsonProblem } from "../values/common/jsonSyntax";
import "../values/json/json.css";
import { UserText } from "./parts";
import type { HeaderLines } from "./types";

export const SHOWN_BYTES = 32 * 1024;

const REDACTED = /^REDACTED:[0-9a-f]{64}$/;
/** Control characters and invisible formatting, other than line ends and tabs. */
const INVISIBLE = /[^\P{Cc}\r\n\t]|\p{Cf}/u;

export function bytesOf(text?: string, base64?: string): Bytes {
  return base64 === undefined ? fromText(text ?? "") : fromBase64(base64);
}

interface PayloadProps {
  title: string;
  text?: string;
  base64?: string;
  /** The size of the whole, if only its start was read. */
  total?: number;
  isRedacted?: boolean;
  /** Replaces the download of the given bytes. */
  onDownload?: () => void;
}

function Content({ bytes, isWhole }: { bytes: Bytes; isWhole: boolean }): ReactNode {
  const text = toText(bytes);
  if (text === undefined || INVISIBLE.test(text)) {
    return <pre>{toEscapedLines(bytes)}</pre>;
  }
  return isWhole && /^\s*[[{]/.test(text) && jsonProblem(text) === undefined ? (
    <JsonCode text={text} />
  ) : (
    <pre>{text}</pre>
  );
}

/** A body or a result: formatted JSON, text, or binary with escapes. Absent if it is empty. */
export function Payload({ title, text, base64, total, isRedacted, onDownload }: PayloadProps): ReactNode {
  const bytes = useMemo(() => bytesOf(text, base64), [text, base64]);
  const shown = useMemo(() => (bytes.length > SHOWN_BYTES ? utf8Prefix(bytes, SHOWN_BYTES) : bytes), [bytes]);
  const size = total ?? bytes.length;
  const isWhole = shown.length === size;
  const plain = toText(shown);
  if (isRedacted || REDACTED.test(plain ?? "")) {
    return <p className="muted">{title}: redacted by its publisher.</p>;
  }
  const notes = [
    formatBytes(size),
    plain === undefined && "binary, with escapes",
    !isWhole && `the first ${formatBytes(shown.length)}`,
  ];
  const what = `the ${title.toLowerCase()}`;
  return (
    size > 0 && (
      <div className="queue-box">
        <div className="queue-box-bar">
          <span className="grow small">
            <strong>{title}</strong> <span className="muted">{notes.filter(Boolean).join(" · ")}</span>
          </span>
          {isWhole && plain !== undefined && <CopyButton text={plain} what={what} />}
          <IconButton
            icon={Download}
            label={`Download ${what}`}
            onPress={onDownload ?? (() => download("body.bin", [bytes]))}
          />
        </div>
        <div className="queue-box-content" role="group" aria-label={title} tabIndex={0}>
          <Content bytes={shown} isWhole={isWhole} />
        </div>
      </div>
    )
  );
}

/** Absent if there are no headers. */
export function HeaderList({ title, headers = {} }: { title: string; headers?: HeaderLines }): ReactNode {
  const lines = Object.entries(headers).flatMap(([name, values]) => [values].flat().map((value) => ({ name, value })));
  return (
    lines.length > 0 && (
      <div className="queue-box">
        <div className="queue-box-bar small">
          <strong>{title}</strong>
        </div>
        <div className="queue-box-content" role="group" aria-label={title} tabIndex={0}>
          {lines.map(({ name, value }, i) => (
            <div key={i} className="wrap">
              <span className="muted mono">
                <UserText text={name} />:{" "}
              </span>
              {REDACTED.test(value) ? <i className="muted mono">redacted</i> : <UserText text={value} />}
            </div>
          ))}
        </div>
      </div>
    )
  );
}
