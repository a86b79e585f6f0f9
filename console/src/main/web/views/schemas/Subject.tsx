import type { DiffLine, SubjectDetails } from "#api";
import { call } from "../../api/client";
import { useApi } from "../../api/load";
import { plural, words } from "../../format";
import { link, linkWith, navigate, setParams, useParams } from "../../router";
import { Badge, Coloured } from "../../ui/content";
import { Action, CopyButton, Segmented } from "../../ui/controls";
import { FormDialog } from "../../ui/dialog";
import { SelectField, useFields } from "../../ui/form";
import { Card, Page } from "../../ui/Page";
import { Await } from "../../ui/states";
import { formatName, RegisterSchema } from "./RegisterSchema";

const ONCE = { refreshMs: 0, keep: true };
const LEVELS = ["BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE", "NONE"];

export function Subject({ name }: { name: string }) {
  const loaded = useApi("GET /schemas/{subject}", { subject: name }, ONCE);
  const subject = loaded.data;
  const { dialog } = useParams();
  const actions = subject && (
    <>
      <Action opens={{ dialog: "delete" }}>Delete</Action>
      <Action opens={{ dialog: "compatibility" }}>Compatibility</Action>
      <Action kind="primary" icon="plus" opens={{ dialog: "register" }}>
        New version
      </Action>
    </>
  );
  const summary =
    subject &&
    `${plural(subject.versions.length, "version")} · compatibility: ${words(subject.compatibility).toLowerCase()}`;
  return (
    <Page title={name} parent={{ title: "Schemas", href: "#/schemas" }} summary={summary} actions={actions}>
      <Await loaded={loaded}>{(subject) => <Versions subject={subject} />}</Await>
      {subject && dialog === "compatibility" && <EditCompatibility subject={subject} />}
    </Page>
  );
}

function EditCompatibility({ subject }: { subject: SubjectDetails }) {
  const [{ compatibility }, bind] = useFields({ compatibility: subject.compatibility });
  const save = async () => {
    await call("PATCH /schemas/{subject}", { subject: subject.name, compatibility });
    return `Changed the compatibility of ${subject.name}.`;
  };
  return (
    <FormDialog title="Compatibility" action="Save" onSubmit={save}>
      <SelectField
        label="Level"
        hint="New versions are checked against it."
        options={LEVELS}
        {...bind("compatibility")}
      />
    </FormDialog>
  );
}

function Versions({ subject: { name, versions } }: { subject: SubjectDetails }) {
  const params = useParams();
  const latest = versions.at(-1) ?? 1;
  const version = Number(params.version ?? latest);
  const from = params.from ? Number(params.from) : undefined;
  const other = versions.findLast((one) => one < version) ?? versions.find((one) => one !== version);
  const schema = useApi(
    "GET /schemas/{subject}/versions/{version}",
    { subject: name, version: String(version) },
    { refreshMs: 0 },
  );
  const diff = useApi(
    "GET /schemas/{subject}/diff",
    { subject: name, from: from ?? 0, to: version },
    { ...ONCE, enabled: from !== undefined },
  );
  const actions = (
    <>
      {from !== undefined && (
        <select
          aria-label="Version to compare with"
          value={from}
          onChange={(event) => setParams({ from: event.currentTarget.value })}
        >
          {versions
            .filter((one) => one !== version)
            .map((one) => (
              <option key={one} value={one}>
                Since version {one}
              </option>
            ))}
        </select>
      )}
      {other !== undefined && (
        <Segmented
          label="Show"
          value={from === undefined ? "schema" : "changes"}
          options={{ schema: "Schema", changes: "Changes" }}
          onChange={(shown) => setParams({ from: shown === "changes" ? other : null })}
        />
      )}
      {schema.data && <CopyButton text={schema.data.text} label="Copy the schema" />}
    </>
  );
  return (
    <div class="with-list">
      <nav class="list" aria-label="Versions">
        {versions.toReversed().map((one) => (
          <a
            key={one}
            href={linkWith({ version: one, from: from && versions.findLast((older) => older < one) })}
            aria-current={one === version ? "true" : undefined}
          >
            Version {one}
            {one === latest && <Badge>Latest</Badge>}
          </a>
        ))}
      </nav>
      <Card
        title={`Version ${version}`}
        note={schema.data && `${formatName(schema.data.type)} · schema ${schema.data.id}`}
        actions={actions}
      >
        {from === undefined ? (
          <Await loaded={schema}>
            {({ text, references }) => (
              <>
                {references.map((one) => (
                  <p key={one.name} class="progress">
                    Refers to <code>{one.name}</code>
                    <a href={link(["schemas", one.subject], { version: one.version })}>
                      {one.subject}, version {one.version}
                    </a>
                  </p>
                ))}
                <Lines
                  lines={text
                    .trimEnd()
                    .split("\n")
                    .map((line) => ({ change: "SAME", text: line }))}
                />
              </>
            )}
          </Await>
        ) : (
          <Await loaded={diff}>{({ lines }) => <Lines lines={lines} />}</Await>
        )}
      </Card>
      {params.dialog === "register" && schema.data && <RegisterSchema subject={name} base={schema.data} />}
      {params.dialog === "delete" && <DeleteSubject subject={name} />}
    </div>
  );
}

function Lines({ lines }: { lines: DiffLine[] }) {
  return (
    <pre class="code numbered">
      {lines.map(({ change, text }, index) => {
        const Line = change === "ADDED" ? "ins" : change === "REMOVED" ? "del" : "span";
        return (
          <Line key={index}>
            {change !== "SAME" && <span class="visually-hidden">{words(change)}: </span>}
            <Coloured text={text} json={/^\s*["{[]/.test(text)} />
            {"\n"}
          </Line>
        );
      })}
    </pre>
  );
}

function DeleteSubject({ subject }: { subject: string }) {
  const remove = async (confirm: string) => {
    await call("DELETE /schemas/{subject}", { subject, confirm });
    navigate("#/schemas");
    return `Deleted ${subject}.`;
  };
  return (
    <FormDialog title="Delete subject" action="Delete subject" confirm={subject} onSubmit={remove}>
      <p>
        This removes all versions of <b>{subject}</b> from the list. Their schema ids stay valid, so existing records
        can still be read.
      </p>
    </FormDialog>
  );
}
