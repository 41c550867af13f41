// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { Mail } from "lucide-react";
import { useState, type ReactNode } from "react";
import { FormDialog } from "../ui/dialogs";
import { Select, TextField } from "../ui/fields";
import { Card } from "../ui/layout";
import { listQuery, roleName, ROLES, useChange, type Invitation } from "./api";
import { Action, AddButton, formatSeconds, List } from "./parts";

function InviteDialog({ team, onClose }: { team?: string; onClose: () => void }): ReactNode {
  const change = useChange();
  const [email, setEmail] = useState("");
  const [role, setRole] = useState<string>("dev");
  return (
    <FormDialog
      title="Invite a person"
      submitLabel="Invite"
      onSubmit={() => change("POST", "/invitation", { email: email.trim(), team_id: team, role })}
      onClose={onClose}
    >
      <TextField
        label="E-mail address"
        hint="No mail is sent: give them this console’s address."
        type="email"
        value={email}
        onChange={setEmail}
        isRequired
        autoFocus
      />
      {team !== undefined && <Select label="Role" options={ROLES} value={role} onChange={setRole} />}
    </FormDialog>
  );
}

/** The open invitations to a team, or to none. */
export function Invitations({ team }: { team?: string }): ReactNode {
  const change = useChange();
  const query = useQuery(listQuery<Invitation>("/invitations"));
  return (
    <Card
      title="Invitations"
      description={
        team === undefined
          ? "An invitation admits a person whom no domain or group does."
          : "An invited person joins at their next sign-in, if the cluster admits them."
      }
      actions={<AddButton label="Invite" dialog={(close) => <InviteDialog team={team} onClose={close} />} />}
      isFlush
    >
      <List
        query={query}
        what="open invitations"
        icon={Mail}
        idOf={(invitation) => invitation.invitation_id}
        filter={(invitation) => invitation.team_id === team}
        columns={[
          { title: "Address", cell: ({ email }) => email },
          ...(team === undefined ? [] : [{ title: "Role", cell: ({ role = "" }: Invitation) => roleName(role) }]),
          { title: "Expires", cell: (invitation) => formatSeconds(invitation.expiry_time), isWideOnly: true },
          {
            title: "",
            cell: ({ email, invitation_id: id }) => (
              <Action
                verb="Revoke"
                subject={`the invitation of ${email}`}
                run={() => change("DELETE", `/invitation/${id}`)}
              >
                You can invite them again later.
              </Action>
            ),
          },
        ]}
      />
    </Card>
  );
}
