// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { Contact } from "lucide-react";
import { useState, type ReactNode } from "react";
import { formatCount } from "../lib/format";
import { FormDialog } from "../ui/dialogs";
import { TextField } from "../ui/fields";
import { FilterField } from "../ui/FilterField";
import { Badge, Card } from "../ui/layout";
import { listQuery, useChange, type AccountSummary } from "./api";
import { Invitations } from "./Invitations";
import { Action, AddButton, List } from "./parts";

function CreateDialog({ onClose }: { onClose: () => void }): ReactNode {
  const change = useChange();
  const [email, setEmail] = useState("");
  return (
    <FormDialog
      title="Create an account"
      submitLabel="Create"
      onSubmit={() => change("POST", "/accounts", { email: email.trim() })}
      onClose={onClose}
    >
      <p>It works only with the API keys that you create for it. Invite people who sign in instead.</p>
      <TextField label="E-mail address" type="email" value={email} onChange={setEmail} isRequired autoFocus />
    </FormDialog>
  );
}

function Actions({ account }: { account: AccountSummary }): ReactNode {
  const change = useChange();
  const { name, email: subject = name, disabled } = account;
  const path = `/accounts/${encodeURIComponent(name)}`;
  return (
    <>
      <Action
        verb={disabled ? "Enable" : "Disable"}
        subject={subject}
        run={() => change("PATCH", path, { disabled: !disabled })}
      >
        {disabled
          ? "Its API keys work again."
          : "Its sessions end, and its API keys stop working. Its databases and their tokens stay."}
      </Action>
      <Action verb="Delete" subject={subject} run={() => change("DELETE", path)}>
        Its API keys and its audit log are deleted too. A person whom a domain or group admits can sign in again.
      </Action>
    </>
  );
}

function kindOf({ configured, issuer, operator_role: role }: AccountSummary): string {
  if (issuer === undefined) {
    return configured ? "From the configuration" : "API keys only";
  }
  return role === undefined ? "Signs in" : `Signs in, operator (${role})`;
}

/** For operators. */
export function Accounts(): ReactNode {
  const query = useQuery(listQuery<AccountSummary>("/accounts"));
  const [filter, setFilter] = useState("");
  return (
    <>
      <Card
        title="Accounts"
        actions={
          <>
            <FilterField label="Filter the accounts" value={filter} onChange={setFilter} />
            <AddButton label="Create account" dialog={(close) => <CreateDialog onClose={close} />} />
          </>
        }
        isFlush
      >
        <List
          query={query}
          what="accounts"
          icon={Contact}
          idOf={({ name }) => name}
          filter={({ name, email = "" }) => `${name} ${email}`.toLowerCase().includes(filter.trim().toLowerCase())}
          columns={[
            {
              title: "Account",
              cell: ({ name, email, disabled }) => (
                <>
                  {email ?? name} {disabled && <Badge tone="warning">Disabled</Badge>}
                  {email && <div className="muted small">{name}</div>}
                </>
              ),
            },
            { title: "Kind", cell: kindOf, isWideOnly: true },
            { title: "Databases", cell: ({ databases }) => formatCount(databases), isWideOnly: true },
            { title: "Sessions", cell: ({ sessions }) => formatCount(sessions), isWideOnly: true },
            { title: "", cell: (account) => !account.configured && <Actions account={account} /> },
          ]}
        />
      </Card>
      <Invitations />
    </>
  );
}
