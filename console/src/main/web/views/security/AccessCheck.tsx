import { useEffect } from "preact/hooks";
import type { AclRow, Decision } from "#api";
import { useApi } from "../../api/load";
import { useUser } from "../../api/session";
import { capitalized, words } from "../../format";
import { setParams, useParams } from "../../router";
import { Badge, Prose } from "../../ui/content";
import { Button } from "../../ui/controls";
import { SelectField, TextField, useFields } from "../../ui/form";
import { Card } from "../../ui/Page";
import { Await, Empty } from "../../ui/states";
import { type Column, Table } from "../../ui/Table";
import { RESOURCE_TYPES } from "./Acls";

const COLUMNS: Column<Decision>[] = [
  { title: "Operation", cell: (decision) => <b>{words(decision.operation)}</b> },
  {
    title: "Result",
    cell: ({ allowed }) => <Badge tone={allowed ? "good" : "danger"}>{allowed ? "Allowed" : "Refused"}</Badge>,
  },
  { title: "Reason", kind: "text", cell: (decision) => <Prose text={capitalized(decision.reason)} /> },
  { title: "From host", minor: true, cell: ({ host }) => (host === "*" ? <span class="faint">Any</span> : host) },
];

/** Answers "why was this refused?". */
export function AccessCheck() {
  const user = useUser();
  const { principal = "", resourceType = "TOPIC", name = "", host = "" } = useParams();
  const asked = { principal, resourceType, name, host };
  const [values, bind, setValues] = useFields(asked);
  useEffect(() => setValues(asked), [JSON.stringify(asked)]);
  const complete = resourceType === "CLUSTER" || name !== "";
  const loaded = useApi(
    "GET /acls/check",
    {
      principal: principal || undefined,
      resourceType: resourceType as AclRow["resourceType"],
      name,
      host: host || undefined,
    },
    { enabled: complete, refreshMs: 0 },
  );
  const submit = (event: Event) => {
    event.preventDefault();
    setParams(values);
  };
  const cluster = values.resourceType === "CLUSTER";
  return (
    <>
      <form class="filters" aria-label="Access check" onSubmit={submit}>
        <TextField label="Principal" placeholder={user.principal} {...bind("principal")} />
        <SelectField label="Resource" options={RESOURCE_TYPES} {...bind("resourceType")} />
        <TextField label="Name" required={!cluster} disabled={cluster} {...bind("name")} />
        <TextField label="From host" placeholder="Any that matters" {...bind("host")} />
        <Button kind="primary" type="submit">
          Check
        </Button>
      </form>
      {complete ? (
        <Await loaded={loaded}>
          {({ decisions }) => (
            <Card
              title={`What ${principal || user.principal} may do`}
              note={`with the ${words(resourceType).toLowerCase()} ${resourceType === "CLUSTER" ? "" : name}`}
            >
              <Table
                label="Decisions"
                rows={decisions}
                rowKey={(decision) => `${decision.operation} ${decision.host}`}
                columns={COLUMNS}
              />
            </Card>
          )}
        </Await>
      ) : (
        <Card>
          <Empty icon="security" title="Why was this refused?">
            Name a resource to see what a principal may do with it, and which ACL decides.
          </Empty>
        </Card>
      )}
    </>
  );
}
