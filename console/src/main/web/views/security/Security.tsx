import { useUser } from "../../api/session";
import { Action } from "../../ui/controls";
import { Card, Page, Tabs } from "../../ui/Page";
import { Empty } from "../../ui/states";
import { AccessCheck } from "./AccessCheck";
import { Acls } from "./Acls";
import { Quotas } from "./Quotas";
import { Users } from "./Users";

const TABS = [
  { id: "users", title: "Users", View: Users, add: "Add user", needs: "ALTER" },
  { id: "acls", title: "ACLs", View: Acls, add: "Add ACL", needs: "ALTER" },
  { id: "quotas", title: "Quotas", View: Quotas, add: "Add quota", needs: "ALTER_CONFIGS" },
  { id: "check", title: "Access check", View: AccessCheck, add: undefined, needs: undefined },
] as const;

export function Security({ tab }: { tab?: string }) {
  const user = useUser();
  const fallback = user.clusterPermissions.includes("DESCRIBE") ? TABS[0] : TABS[3];
  const { id, View, add, needs } = TABS.find((one) => one.id === tab) ?? fallback;
  const available = user.hasAcls || id === "users" || id === "quotas";
  const action = available && add && (
    <Action kind="primary" icon="plus" opens={{ dialog: "add" }} needs={needs}>
      {add}
    </Action>
  );
  return (
    <Page title="Security" summary="Who may connect, what they may do, and how fast" actions={action}>
      <Tabs current={id} tabs={TABS.map((one) => ({ id: one.id, title: one.title, href: `#/security/${one.id}` }))} />
      {available ? (
        <View />
      ) : (
        <Card>
          <Empty icon="security" title="This cluster has no ACLs">
            Everyone who can connect may do everything. <code>./barnabas secure</code> sets up TLS, logins and ACLs.
          </Empty>
        </Card>
      )}
    </Page>
  );
}
