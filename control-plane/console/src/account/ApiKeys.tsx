// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { KeyRound } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { Button } from "../ui/Button";
import { CopyField, MASK } from "../ui/copy";
import { FormDialog } from "../ui/dialogs";
import { Checkbox, Select, TextField } from "../ui/fields";
import { Card } from "../ui/layout";
import { listQuery, teamsQuery, useChange, type Team } from "./api";
import { Action, AddButton, formatSeconds, List } from "./parts";

interface ApiKey {
  api_key_id: string;
  name: string;
  account: string;
  team_id?: string;
  read_only: boolean;
  creation_time: number;
  /** Only in the answer to its creation. */
  api_key?: string;
}

function CreateDialog(props: { teams: Team[]; onCreated: (key: ApiKey) => void; onClose: () => void }): ReactNode {
  const caller = useCaller();
  const change = useChange();
  const [name, setName] = useState("");
  const [account, setAccount] = useState("");
  const [team, setTeam] = useState(caller.team_id ?? "");
  const [isReadOnly, setReadOnly] = useState(false);
  const body = {
    name: name.trim(),
    team_id: team || undefined,
    read_only: isReadOnly,
    account: account.trim() || undefined,
  };
  const owners = [
    ...(caller.team_id === undefined ? [{ value: "", label: "The account’s own databases" }] : []),
    ...props.teams.map((each) => ({ value: each.team_id, label: `The databases of team ${each.team_name}` })),
  ];
  return (
    <FormDialog
      title="Create an API key"
      submitLabel="Create"
      onSubmit={() => change<ApiKey>("POST", "/api-key", body).then(props.onCreated)}
      onClose={props.onClose}
    >
      <TextField label="Name" value={name} onChange={setName} isRequired autoFocus />
      {caller.operator && (
        <TextField
          label="Account"
          hint="Its name or e-mail address."
          value={account}
          onChange={setAccount}
          isRequired
        />
      )}
      <Select label="Opens" options={owners} value={team} onChange={setTeam} />
      <Checkbox
        label="Read-only"
        hint="It changes nothing, and sees only read-only tokens."
        isSelected={isReadOnly}
        onChange={setReadOnly}
      />
    </FormDialog>
  );
}

export function ApiKeys(): ReactNode {
  const change = useChange();
  const query = useQuery(listQuery<ApiKey>("/api-keys"));
  const teams = useQuery(teamsQuery()).data ?? [];
  const [created, setCreated] = useState<ApiKey>();
  const teamOf = (id: string): string => `Team ${teams.find((team) => team.team_id === id)?.team_name ?? id}`;
  return (
    <>
      {created?.api_key && (
        <Card
          title={`Save the key ${created.name} now`}
          description="It cannot be shown again."
          actions={<Button onPress={() => setCreated(undefined)}>I have saved it</Button>}
        >
          <CopyField label="API key" value={created.api_key} masked={MASK} />
        </Card>
      )}
      <Card
        title="API keys"
        description="For the management API, the command line and Terraform."
        actions={
          <AddButton
            label="Create key"
            dialog={(close) => <CreateDialog teams={teams} onCreated={setCreated} onClose={close} />}
          />
        }
        isFlush
      >
        <List
          query={query}
          what="API keys"
          icon={KeyRound}
          idOf={(key) => key.api_key_id}
          columns={[
            { title: "Name", cell: (key) => <bdi>{key.name}</bdi> },
            {
              title: "Opens",
              cell: (key) =>
                (key.team_id ? teamOf(key.team_id) : "Own databases") + (key.read_only ? ", read-only" : ""),
            },
            { title: "Account", cell: (key) => key.account, isWideOnly: true },
            { title: "Created", cell: (key) => formatSeconds(key.creation_time), isWideOnly: true },
            {
              title: "",
              cell: (key) => (
                <Action verb="Revoke" subject={key.name} run={() => change("DELETE", `/api-key/${key.api_key_id}`)}>
                  Programs that use this key stop working. Database tokens that it has seen stay valid.
                </Action>
              ),
            },
          ]}
        />
      </Card>
    </>
  );
}
