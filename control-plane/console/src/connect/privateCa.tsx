// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { Download } from "lucide-react";
import type { ReactNode } from "react";
import { api } from "../api/http";
import { download } from "../lib/download";
import { Button } from "../ui/Button";
import { Notice } from "../ui/states";
import { CA_FILE } from "./snippets";

/** The certificate that clients must be told to trust, if there is one. */
export function usePrivateCa(): string | undefined {
  return useQuery({
    queryKey: ["ca-certificate"],
    queryFn: ({ signal }) => api<{ pem?: string }>("/ca-certificate", { signal }),
  }).data?.pem;
}

export function CaNotice(): ReactNode {
  const pem = usePrivateCa();
  return (
    pem !== undefined && (
      <Notice>
        <div className="row">
          <span className="grow">
            This cluster has its own certificate authority. Save its certificate in the folder where you run the
            snippet.
          </span>
          <Button size="sm" icon={Download} onPress={() => download(CA_FILE, [pem])}>
            Download {CA_FILE}
          </Button>
        </div>
      </Notice>
    )
  );
}
