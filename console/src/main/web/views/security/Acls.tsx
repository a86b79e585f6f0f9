import { useState } from "preact/hooks";
import type { AclRow } from "#api";
import { call, type Operation } from "../../api/client";
import { useApi } from "../../api/load";
import { plural, words } from "../../format";
import { useParams } from "../../router";
import { Badge } from "../../ui/content";
import { Action, Checkbox, FilterInput, useFilter } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { SelectField, TextField, useFields } from "../../ui/form";
import { Card } from "../../ui/Page";
import { Await, Empty, NoMatch } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";

type ResourceType = AclRow["resourceType"];

const OPERATIONS: Record<ResourceType, Operation[]> = {
  TOPIC: ["READ", "WRITE", "CREATE", "DELETE", "ALTER", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"],
  GROUP: ["READ", "DELETE", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"],
  CLUSTER: ["CREATE", "ALTER", "DESCRIBE", "CLUSTER_ACTION", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "IDEMPOTENT_WRITE"],
  TRANSACTIONAL_ID: ["WRITE", "DESCRIBE", "TWO_PHASE_COMMIT"],
  DELEGATION_TOKEN: ["DESCRIBE"],
  USER: ["CREATE_TOKENS", "DESCRIBE_TOKENS"],
};

export const RESOURCE_TYPES = Object.keys(OPERATIONS).map((type): [string, string] => [type, words(type)]);

const keyOf = (acl: AclRow) =>
  [acl.principal, acl.permission, acl.operation, acl.resourceType, acl.patternType, acl.name, acl.host].join(" ");
const patternOf = (acl: AclRow) =>
  acl.resourceType === "CLUSTER" ? "" : acl.patternType === "PREFIXED" ? `${acl.name}*` : acl.name;

const COLUMNS: Column<AclRow>[] = [
  { title: "Principal", sort: (acl) => acl.principal, cell: (acl) => <b>{acl.principal}</b> },
  {
    title: "Effect",
    sort: (acl) => acl.permission,
    cell: (acl) => <Badge tone={acl.permission === "ALLOW" ? "good" : "danger"}>{words(acl.permission)}</Badge>,
  },
  { title: "Operation", sort: (acl) => acl.operation, cell: (acl) => words(acl.operation) },
  {
    title: "Resource",
    kind: "main",
    sort: (acl) => `${acl.resourceType} ${acl.name}`,
    cell: (acl) => (
      <>
        <span class="muted">{words(acl.resourceType)}</span> <span class="mono">{patternOf(acl)}</span>
      </>
    ),
  },
  { title: "Host", cell: (acl) => (acl.host === "*" ? <span class="faint">Any</span> : acl.host) },
  {
    title: "Actions",
    kind: "actions",
    cell: (acl) => (
      <Action
        kind="quiet"
        icon="trash"
        title="Remove"
        aria-label={`Remove ${keyOf(acl)}`}
        opens={{ dialog: "remove", item: keyOf(acl) }}
        needs="ALTER"
      />
    ),
  },
];

export function Acls() {
  const loaded = useApi("GET /acls", {}, { refreshMs: 0 });
  const { dialog, item, filter } = useParams();
  const matches = useFilter();
  const chosen = loaded.data?.acls.find((acl) => keyOf(acl) === item);
  const none = (
    <Empty icon="security" title="No ACLs yet">
      Add one to let a user read or write a topic. Super users need none.
    </Empty>
  );
  return (
    <Await loaded={loaded}>
      {({ acls }) => (
        <>
          <div class="toolbar">
            <FilterInput label="Filter by principal or resource" />
          </div>
          <Card>
            <Table
              label="ACLs"
              rows={acls.filter((acl) => matches(keyOf(acl)))}
              rowKey={keyOf}
              columns={COLUMNS}
              sortedBy="Principal"
              empty={filter ? <NoMatch noun="ACL" /> : none}
            />
          </Card>
          {dialog === "add" && <AddAcls />}
          {dialog === "remove" && chosen && <RemoveAcl acl={chosen} />}
        </>
      )}
    </Await>
  );
}

function AddAcls() {
  const [values, bind] = useFields({
    principal: "",
    permission: "ALLOW",
    resourceType: "TOPIC",
    patternType: "LITERAL",
    name: "",
    host: "",
  });
  const [ticked, setTicked] = useState<Operation[]>(["READ"]);
  const resourceType = values.resourceType as ResourceType;
  const possible: Operation[] = [...OPERATIONS[resourceType], "ALL"];
  const operations = ticked.filter((operation) => possible.includes(operation));
  const cluster = resourceType === "CLUSTER";
  const add = async () => {
    const principal = values.principal.trim();
    const acls = operations.map((operation) => ({
      principal: principal.includes(":") ? principal : `User:${principal}`,
      permission: values.permission as AclRow["permission"],
      host: values.host.trim() || "*",
      operation,
      resourceType,
      patternType: cluster ? "LITERAL" : (values.patternType as AclRow["patternType"]),
      name: cluster ? "kafka-cluster" : values.name.trim(),
    }));
    await call("POST /acls", { acls });
    return `Added ${plural(acls.length, "ACL")}.`;
  };
  return (
    <FormDialog title="Add ACL" action="Add ACL" disabled={operations.length === 0} onSubmit={add} wide>
      <div class="fields">
        <TextField label="Principal" placeholder="User:name" required {...bind("principal")} />
        <SelectField
          label="Effect"
          options={[
            ["ALLOW", "Allow"],
            ["DENY", "Deny"],
          ]}
          {...bind("permission")}
        />
        <SelectField label="Resource" options={RESOURCE_TYPES} {...bind("resourceType")} />
        <TextField label="Host" placeholder="Any, or an address or subnet" {...bind("host")} />
        {!cluster && (
          <SelectField
            label="Match"
            options={[
              ["LITERAL", "The name is"],
              ["PREFIXED", "The name begins with"],
            ]}
            {...bind("patternType")}
          />
        )}
        {!cluster && <TextField label="Name" placeholder="* for all" required {...bind("name")} />}
      </div>
      <fieldset>
        <legend>Operations</legend>
        {possible.map((operation) => (
          <Checkbox
            key={operation}
            label={words(operation)}
            checked={ticked.includes(operation)}
            onChange={(on) => setTicked(on ? [...ticked, operation] : ticked.filter((other) => other !== operation))}
          />
        ))}
      </fieldset>
    </FormDialog>
  );
}

function RemoveAcl({ acl }: { acl: AclRow }) {
  const remove = async () => {
    await call("POST /acls/remove", { acls: [acl] });
    return "Removed the ACL.";
  };
  return (
    <FormDialog title="Remove ACL" action="Remove ACL" confirm={acl.principal} onSubmit={remove}>
      <p>
        This ACL {acl.permission === "ALLOW" ? "allows" : "denies"} <b>{acl.principal}</b> {acl.operation} on the{" "}
        {words(acl.resourceType).toLowerCase()} <b>{patternOf(acl)}</b>. Removing it takes effect at once.
      </p>
    </FormDialog>
  );
}
