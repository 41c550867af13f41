// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import { Users } from "lucide-react";
import { useState, type ReactNode } from "react";
import { useCaller } from "../api/caller";
import { ownerLabel } from "../databases/DatabaseTable";
import { Button } from "../ui/Button";
import { FormDialog } from "../ui/dialogs";
import { Select, TextField } from "../ui/fields";
import { Card } from "../ui/layout";
import { EmptyState, QueryView } from "../ui/states";
import { listQuery, roleName, ROLES, teamsQuery, useChange, type Member, type Team } from "./api";
import { Invitations } from "./Invitations";
import { Action, AddButton, List } from "./parts";

function CreateDialog({ onCreated, onClose }: { onCreated: (id: string) => void; onClose: () => void }): ReactNode {
  const change = useChange();
  const [name, setName] = useState("");
  const [account, setAccount] = useState("");
  const body = { team_name: name.trim(), account: account.trim() || undefined };
  return (
    <FormDialog
      title="Create a team"
      submitLabel="Create"
      onSubmit={() => change<Team>("POST", "/team", body).then((team) => onCreated(team.team_id))}
      onClose={onClose}
    >
      <TextField label="Name" value={name} onChange={setName} isRequired autoFocus />
      {useCaller().operator && (
        <TextField
          label="Owner"
          hint="An account’s name or e-mail address."
          value={account}
          onChange={setAccount}
          isRequired
        />
      )}
    </FormDialog>
  );
}

function MemberDialog({ team, member, onClose }: { team: Team; member?: Member; onClose: () => void }): ReactNode {
  const change = useChange();
  const [email, setEmail] = useState("");
  const [role, setRole] = useState(member?.member_role ?? "dev");
  const body = { team_id: team.team_id, member_email: member?.account ?? email.trim(), member_role: role };
  return (
    <FormDialog
      title={member ? `Change the role of ${member.member_email}` : "Add a member"}
      submitLabel={member ? "Save" : "Add"}
      onSubmit={() => change("POST", "/teams/member", body)}
      onClose={onClose}
    >
      {!member && (
        <TextField
          label="E-mail address"
          hint="Of an account that exists, or its name if it has none. Invite anyone else."
          value={email}
          onChange={setEmail}
          isRequired
          autoFocus
        />
      )}
      <Select label="Role" options={ROLES} value={role} onChange={setRole} />
    </FormDialog>
  );
}

function Members({ team }: { team: Team }): ReactNode {
  const caller = useCaller();
  const change = useChange();
  const query = useQuery(listQuery<Member>(`/teams/${team.team_id}`));
  const [edited, setEdited] = useState<Member>();
  const manages = team.role === "owner" || team.role === "admin";
  const actions = (member: Member): ReactNode =>
    member.member_role !== "owner" && (
      <>
        {manages && !caller.read_only && !member.from_group && (
          <Button
            size="sm"
            variant="quiet"
            aria-label={`Change the role of ${member.member_email}`}
            onPress={() => setEdited(member)}
          >
            Change
          </Button>
        )}
        {(manages || member.account === caller.name) && (
          <Action
            verb="Remove"
            subject={member.member_email}
            run={() => change("DELETE", "/teams/member", { team_id: team.team_id, member_email: member.account })}
          >
            Their API keys for this team are revoked. Database tokens that they have seen stay valid until you rotate
            them.
            {member.from_group && " While they are in the provider’s group, their next sign-in adds them again."}
          </Action>
        )}
      </>
    );
  return (
    <>
      <Card
        title={`Members of ${team.team_name}`}
        actions={
          <>
            {team.role === "owner" && (
              <Action verb="Delete team" subject={team.team_name} run={() => change("DELETE", `/team/${team.team_id}`)}>
                Its API keys, invitations and audit log are deleted too. It must have no databases.
              </Action>
            )}
            {manages && (
              <AddButton label="Add member" dialog={(close) => <MemberDialog team={team} onClose={close} />} />
            )}
          </>
        }
        isFlush
      >
        <List
          query={query}
          what="members"
          icon={Users}
          idOf={(member) => member.account}
          columns={[
            { title: "Member", cell: (member) => ownerLabel(member.member_email) },
            { title: "Role", cell: (member) => roleName(member.member_role) + (member.from_group ? ", by group" : "") },
            { title: "", cell: actions },
          ]}
        />
      </Card>
      {manages && <Invitations team={team.team_id} />}
      {edited && <MemberDialog team={team} member={edited} onClose={() => setEdited(undefined)} />}
    </>
  );
}

export function Teams(): ReactNode {
  const query = useQuery(teamsQuery());
  const [chosen, setChosen] = useState<string>();
  const create = useCaller().team_id === undefined && (
    <AddButton label="Create team" dialog={(close) => <CreateDialog onCreated={setChosen} onClose={close} />} />
  );
  return (
    <QueryView query={query} what="the teams">
      {(teams) => {
        const team = teams.find((each) => each.team_id === chosen) ?? teams[0];
        const options = teams.map((each) => ({ value: each.team_id, label: each.team_name }));
        return (
          <>
            <div className="row">
              {team && (
                <Select label="Team" isLabelHidden options={options} value={team.team_id} onChange={setChosen} />
              )}
              {create}
            </div>
            {team ? (
              <Members key={team.team_id} team={team} />
            ) : (
              <EmptyState icon={Users} title="No teams">
                A team’s members share its databases.
              </EmptyState>
            )}
          </>
        );
      }}
    </QueryView>
  );
}
