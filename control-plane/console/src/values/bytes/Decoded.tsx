// SPDX-License-Identifier: Apache-2.0
import { useEffect, useEffectEvent, useState, type ReactNode } from "react";
import { toEscaped, toText, type Bytes } from "../../lib/bytes";
import { formatBytes } from "../../lib/format";
import { Loading, messageOf, Notice } from "../../ui/states";
import { JsonCode } from "../common/JsonCode";
import { jsonProblem } from "../common/jsonSyntax";
import { DECODED_BYTES_MAX, decodeValue } from "./decoders";
import type { BytesPage } from "./pages";

/** Formatting more would freeze the page. */
const FORMATTED_CHARS_MAX = 256 * 1024;

interface Outcome {
  of: Bytes;
  text?: string;
  isCut?: boolean;
  error?: unknown;
}

/** The content of a gzip or MessagePack value, given its first page. */
export function Decoded({ page, readWhole }: { page: BytesPage; readWhole: () => Promise<Bytes> }): ReactNode {
  const { bytes, total } = page;
  const [outcome, setOutcome] = useState<Outcome>();
  const read = useEffectEvent(async () => (bytes.length < total ? readWhole() : bytes));
  useEffect(() => {
    let isCurrent = true;
    void read()
      .then(decodeValue)
      .then(
        (inner) => ({ text: inner.json ?? toText(inner.bytes) ?? toEscaped(inner.bytes), isCut: inner.isCut }),
        (error: unknown) => ({ error }),
      )
      .then((result) => isCurrent && setOutcome({ of: bytes, ...result }));
    return () => void (isCurrent = false);
  }, [bytes]);
  if (outcome?.of !== bytes) {
    return <Loading label="Decoding" />;
  }
  const { text, isCut, error } = outcome;
  if (text === undefined) {
    return <Notice tone="warning">{messageOf(error)}</Notice>;
  }
  const isJson = text.length <= FORMATTED_CHARS_MAX && /^\s*[[{]/.test(text) && jsonProblem(text) === undefined;
  return (
    <>
      {isCut && <Notice>Showing the first {formatBytes(DECODED_BYTES_MAX)}. Download the value for the rest.</Notice>}
      {isJson ? <JsonCode text={text} /> : <pre className="value-code value-text">{text}</pre>}
    </>
  );
}
