// SPDX-License-Identifier: Apache-2.0
import { Copy, Eye, EyeOff } from "lucide-react";
import { useId, useState, type ReactNode } from "react";
import { IconButton } from "./Button";
import { toast } from "./toast";

export const MASK = "••••••••••••••••";

/** Browsers offer `navigator.clipboard` only on HTTPS and on localhost. */
async function copy(text: string): Promise<void> {
  if (isSecureContext) {
    return navigator.clipboard.writeText(text);
  }
  const supply = (event: ClipboardEvent): void => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", supply);
  const hasCopied = document.execCommand("copy");
  document.removeEventListener("copy", supply);
  if (!hasCopied) {
    throw new Error("refused");
  }
}

/** @param what completes "Copy ..." */
export function CopyButton({ text, what }: { text: string; what: string }): ReactNode {
  const onPress = (): void => {
    copy(text).then(
      () => toast(`Copied ${what}`),
      () => toast("The browser refused to copy. Select the text and copy it yourself.", "warning"),
    );
  };
  return <IconButton icon={Copy} label={`Copy ${what}`} onPress={onPress} />;
}

/** A labelled value to copy. With `masked`, that text is shown until the user reveals the value. */
export function CopyField({ label, value, masked }: { label: string; value: string; masked?: string }): ReactNode {
  const [isRevealed, setRevealed] = useState(false);
  const id = useId();
  return (
    <div className="field" role="group" aria-labelledby={id}>
      <label id={id}>{label}</label>
      <div className="copy-field">
        <code className="grow wrap">{masked === undefined || isRevealed ? value : masked}</code>
        {masked !== undefined && (
          <IconButton
            icon={isRevealed ? EyeOff : Eye}
            label={`${isRevealed ? "Hide" : "Show"} ${label}`}
            onPress={() => setRevealed(!isRevealed)}
          />
        )}
        <CopyButton text={value} what={label} />
      </div>
    </div>
  );
}
