// SPDX-License-Identifier: Apache-2.0
import { paths } from "../lib/paths";

export const routes = {
  overview: paths.cluster,
  groups: `${paths.cluster}/groups`,
  doctor: `${paths.cluster}/doctor`,
  capacity: `${paths.cluster}/capacity`,
  moves: `${paths.cluster}/moves`,
  audit: `${paths.cluster}/audit`,
  accountAudit: `${paths.cluster}/audit/accounts`,
};

/** The overview with a group selected. The slash in its id stays. */
export function groupRoute(id: string): string {
  return `${routes.groups}/${id.split("/").map(encodeURIComponent).join("/")}`;
}
