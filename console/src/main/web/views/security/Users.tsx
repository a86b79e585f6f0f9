import type { UserRow } from "#api";
import { call } from "../../api/client";
import { useApi } from "../../api/load";
import { useUser } from "../../api/session";
import { link, useParams } from "../../router";
import { Action } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { TextField, useFields } from "../../ui/form";
import { Card } from "../../ui/Page";
import { Await, Empty } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";

export function Users() {
  const loaded = useApi("GET /users", {}, { refreshMs: 0 });
  const { dialog, item } = useParams();
  const { hasAcls } = useUser();
  const columns: Column<UserRow>[] = [
    { title: "User", kind: "main", cell: ({ name }) => <b>{name}</b> },
    { title: "Mechanisms", minor: true, cell: (user) => <span class="muted">{user.mechanisms.join(", ")}</span> },
    {
      title: "Permissions",
      minor: true,
      cell: ({ name }) =>
        hasAcls ? <a href={link(["security", "acls"], { filter: `User:${name}` })}>Show ACLs</a> : "All",
    },
    {
      title: "Actions",
      kind: "actions",
      cell: ({ name }) => (
        <>
          <Action
            kind="quiet"
            icon="edit"
            title="Change password"
            aria-label={`Change the password of ${name}`}
            opens={{ dialog: "password", item: name }}
            needs="ALTER"
          />
          <Action
            kind="quiet"
            icon="trash"
            title="Remove"
            aria-label={`Remove ${name}`}
            opens={{ dialog: "remove", item: name }}
            needs="ALTER"
          />
        </>
      ),
    },
  ];
  const none = (
    <Empty icon="user" title="No users with passwords">
      Add a user who logs in with SCRAM. Those with a certificate, a token or Kerberos are not listed here.
    </Empty>
  );
  return (
    <Await loaded={loaded}>
      {({ users }) => (
        <>
          <Card>
            <Table label="Users" rows={users} rowKey={(user) => user.name} columns={columns} empty={none} />
          </Card>
          {dialog === "add" && <SetPassword taken={users.map((user) => user.name)} />}
          {dialog === "password" && item && <SetPassword key={item} user={item} taken={[]} />}
          {dialog === "remove" && item && <RemoveUser key={item} user={item} />}
        </>
      )}
    </Await>
  );
}

function SetPassword({ user, taken }: { user?: string; taken: string[] }) {
  const [values, bind] = useFields({ name: user ?? "", password: "" });
  const name = values.name.trim();
  const exists = taken.includes(name);
  const save = async () => {
    await call("PUT /users/{user}", { user: name, password: values.password });
    return user ? `Changed the password of ${name}.` : `Added ${name}.`;
  };
  const title = user ? "Change password" : "Add user";
  return (
    <FormDialog title={title} action={title} disabled={exists} onSubmit={save}>
      <TextField
        label="User name"
        required
        disabled={Boolean(user)}
        error={exists ? "This user exists already." : undefined}
        {...bind("name")}
      />
      <TextField
        label="Password"
        type="password"
        autocomplete="new-password"
        hint="It can't be shown again."
        required
        {...bind("password")}
      />
    </FormDialog>
  );
}

function RemoveUser({ user }: { user: string }) {
  const remove = async (confirm: string) => {
    await call("DELETE /users/{user}", { user, confirm });
    return `Removed ${user}.`;
  };
  return (
    <FormDialog title="Remove user" action="Remove user" confirm={user} onSubmit={remove}>
      <p>
        <b>{user}</b> can no longer log in. The ACLs that allow the user something are removed too.
      </p>
    </FormDialog>
  );
}
