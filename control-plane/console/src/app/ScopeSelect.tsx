// SPDX-License-Identifier: Apache-2.0
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useLocation } from "wouter";
import { teamsQuery } from "../account/api";
import { useCaller } from "../api/caller";
import { personalToken, switchScope } from "../api/session";
import { Select } from "../ui/fields";
import { confirmLeaving } from "../ui/unsaved";

/** Lets a person who has signed in choose whose databases the console shows. */
export function ScopeSelect(): ReactNode {
  const caller = useCaller();
  const [, navigate] = useLocation();
  const teams = useQuery(teamsQuery(personalToken())).data ?? [];
  const options = [
    { value: "", label: "Personal" },
    ...teams.map((team) => ({ value: team.team_id, label: `Team ${team.team_name}` })),
    ...(caller.operator_role === undefined ? [] : [{ value: "operator", label: "Operator" }]),
  ];
  return (
    <Select
      label="Act as"
      isLabelHidden
      className="scope-select"
      options={options}
      value={caller.operator ? "operator" : (caller.team_id ?? "")}
      onChange={(scope) => {
        if (confirmLeaving()) {
          navigate("/");
          switchScope(scope);
        }
      }}
    />
  );
}
