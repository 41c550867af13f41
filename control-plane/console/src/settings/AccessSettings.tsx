// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { useDatabase } from "../api/database";
import { Checkbox, TextField } from "../ui/fields";
import { Notice } from "../ui/states";
import { allowListError, entriesOf } from "./allowList";
import { SettingsCard } from "./SettingsCard";
import { useSettingsForm } from "./useSettingsForm";

function AllowListCard(): ReactNode {
  const allowed = useDatabase().allowed_ip_ranges;
  const form = useSettingsForm(
    ({ allowed_ip_ranges }) => ({ list: allowed_ip_ranges.join("\n") }),
    (_, { list }) => ({ allowed_ips: entriesOf(list) }),
  );
  const { list } = form.values;
  return (
    <SettingsCard
      title="Allow-list"
      description="Only clients from these addresses are served, whatever token they have."
      form={form}
      facts={[["Allowed addresses", allowed.join("\n") || "All"]]}
    >
      <TextField
        label="Allowed addresses"
        rows={6}
        isMono
        placeholder="All addresses are allowed"
        hint="One IPv4 or IPv6 address or CIDR block per line, such as 192.0.2.7 or 10.0.0.0/8. Empty allows all."
        value={list}
        onChange={(list) => form.set({ list })}
        error={allowListError(list)}
      />
      <Notice tone={entriesOf(list).length > 0 ? "warning" : "info"}>
        The list also applies to this console: Data, CLI, Diagnostics and Users work only from a listed address. You can
        always change it here. Clients that it excludes are disconnected at once.
      </Notice>
    </SettingsCard>
  );
}

function SignatureCard(): ReactNode {
  const isRequired = useDatabase().requires_signature;
  const form = useSettingsForm(
    ({ requires_signature }) => ({ requires_signature }),
    (changed) => changed,
  );
  return (
    <SettingsCard
      title="Signed requests"
      description="A signed REST request contains no secret, cannot be altered, and runs at most once."
      form={form}
      facts={[["Signatures", isRequired ? "Required" : "Optional"]]}
    >
      <Checkbox
        label="Require signatures"
        hint="Redis clients still use tokens. Every signed request, even a read, takes a round trip to the home region."
        isSelected={form.values.requires_signature}
        onChange={(requires_signature) => form.set({ requires_signature })}
      />
      {form.values.requires_signature && !isRequired && (
        <Notice tone="warning">
          REST clients that send a token are refused from then on. Connect will show the signing keys, and snippets that
          use them.
        </Notice>
      )}
    </SettingsCard>
  );
}

function ReadOnlyTopicsCard(): ReactNode {
  const granted = useDatabase().read_only_topics;
  const form = useSettingsForm(
    ({ read_only_topics = "ordinary" }) => ({ read_only_topics }),
    (changed) => changed,
  );
  const topics = form.values.read_only_topics;
  return (
    <SettingsCard
      title="Read-only token"
      description="It may be public. It reads any key whose name it knows, but cannot list keys."
      form={form}
      facts={[
        ["Topics", granted === "none" ? "Not readable" : "Readable"],
        ["Change feeds", granted === "all" ? "Readable" : "Not readable"],
      ]}
    >
      <Checkbox
        label="Let it read topics"
        isSelected={topics !== "none"}
        onChange={(isOn) => form.set({ read_only_topics: isOn ? "ordinary" : "none" })}
      />
      {topics !== "none" && (
        <Checkbox
          label="Include change feeds"
          hint="A feed shows the names of the keys that change, so the token can then read their values too."
          isSelected={topics === "all"}
          onChange={(isOn) => form.set({ read_only_topics: isOn ? "all" : "ordinary" })}
        />
      )}
    </SettingsCard>
  );
}

export function AccessSettings(): ReactNode {
  const isCreated = useDatabase().read_only_topics !== undefined;
  return (
    <>
      <AllowListCard />
      <SignatureCard />
      {isCreated && <ReadOnlyTopicsCard />}
    </>
  );
}
