// SPDX-License-Identifier: Apache-2.0
import { useRef, useState, type ReactNode } from "react";
import { useDatabase } from "../api/database";
import { useRedis } from "../api/redis";
import { fromEscaped, fromText, toEscaped, toLossyText } from "../lib/bytes";
import { randomHex } from "../lib/randomHex";
import { Button } from "../ui/Button";
import { CopyField, MASK } from "../ui/copy";
import { Dialog, FormDialog } from "../ui/dialogs";
import { Checkbox, Segmented, TextField } from "../ui/fields";
import { messageOf, Notice } from "../ui/states";
import { toast } from "../ui/toast";
import { presetRules, PRESETS, rulesError, userNameError, type Preset, type User } from "./rules";
import { createUser, updateUser, type Credentials } from "./users";

export const newPassword = (): string => randomHex(32);

function RulesField(props: { value: string; onChange: (value: string) => void }): ReactNode {
  return (
    <TextField
      {...props}
      label="Rules"
      rows={4}
      isMono
      hint="As for ACL SETUSER: ~cache:* for keys, &news for channels, +get or -@write for commands. Write a backslash twice."
      error={rulesError(props.value)}
    />
  );
}

export function CreateUserDialog(props: { onCreated: (user: Credentials) => void; onClose: () => void }): ReactNode {
  const redis = useRedis();
  const [password] = useState(newPassword);
  const attempts = useRef(0);
  const [name, setName] = useState("");
  const [preset, setPreset] = useState<Preset | undefined>(PRESETS[0]);
  const [prefix, setPrefix] = useState("");
  const [customRules, setCustomRules] = useState<string>();
  const [lastPreset, setLastPreset] = useState<Preset>(PRESETS[0]);
  const rules = (preset === undefined ? customRules : undefined) ?? presetRules(lastPreset, prefix);

  async function create(): Promise<void> {
    const user = { name: toEscaped(fromText(name)), isEnabled: true, rules };
    props.onCreated(await createUser(redis, user, password, attempts.current++ > 0));
  }

  return (
    <FormDialog title="Create a user" submitLabel="Create" onSubmit={create} onClose={props.onClose}>
      <TextField label="Name" value={name} onChange={setName} error={userNameError(name)} isRequired autoFocus />
      <div className="field">
        <label aria-hidden>Permissions</label>
        <Segmented
          label="Permissions"
          options={[...PRESETS, { value: "custom", label: "Custom" }]}
          value={preset?.value ?? "custom"}
          onChange={(value) => {
            const chosen = PRESETS.find((each) => each.value === value);
            setPreset(chosen);
            setLastPreset(chosen ?? lastPreset);
          }}
        />
        {preset && <p className="field-hint">{preset.hint}</p>}
      </div>
      {preset === undefined ? (
        <RulesField value={rules} onChange={setCustomRules} />
      ) : (
        <>
          <TextField
            label="Key prefix"
            isMono
            placeholder="All keys"
            hint="Optional. The user reads and writes only keys that start with it; SCAN still lists all names."
            value={prefix}
            onChange={setPrefix}
            error={/\s/.test(prefix) ? "A prefix cannot contain spaces." : undefined}
          />
          <CopyField label="Resulting rules" value={rules} />
        </>
      )}
    </FormDialog>
  );
}

export function EditUserDialog({ user, onClose }: { user: User; onClose: () => void }): ReactNode {
  const redis = useRedis();
  const [before, setBefore] = useState(user);
  const [after, setAfter] = useState(user);

  async function save(): Promise<void> {
    const other = await updateUser(redis, before, after);
    if (other !== undefined) {
      setBefore(other);
      const now = `${other.isEnabled ? "on" : "off"} ${other.rules}`;
      throw new Error(`This user has been changed to “${now}” meanwhile. Save again to replace that.`);
    }
    toast("Saved");
  }

  return (
    <FormDialog title={`Edit ${user.name}`} submitLabel="Save" onSubmit={save} onClose={onClose}>
      <RulesField value={after.rules} onChange={(rules) => setAfter({ ...after, rules })} />
      <Checkbox
        label="Enabled"
        hint="A disabled user cannot log in. Its token works again once you enable it."
        isSelected={after.isEnabled}
        onChange={(isEnabled) => setAfter({ ...after, isEnabled })}
      />
    </FormDialog>
  );
}

export function CredentialsDialog({ user, onClose }: { user: Credentials; onClose: () => void }): ReactNode {
  const database = useDatabase();
  return (
    <Dialog title={`Credentials of ${user.name}`} onClose={onClose}>
      <Notice tone="warning">
        <strong>Save these now.</strong> They cannot be shown again.
      </Notice>
      {user.doubt !== undefined && (
        <Notice tone="warning">
          The change is not confirmed. {messageOf(user.doubt)} If it is lost, the user is as it was before, so keep any
          old credentials until you have replaced these.
        </Notice>
      )}
      {user.token === undefined ? (
        <p>
          The node did not issue a token. To get one for REST, run <code>ACL RESTTOKEN</code> with the user’s name and
          this password while the user is enabled.
        </p>
      ) : (
        <CopyField label="REST token" value={user.token} masked={MASK} />
      )}
      <CopyField label="Redis user name" value={`${database.name}/${toLossyText(fromEscaped(user.name))}`} />
      <CopyField label="Redis password" value={user.password} masked={MASK} />
      <div className="row dialog-actions">
        <Button variant="primary" onPress={onClose}>
          I have saved them
        </Button>
      </div>
    </Dialog>
  );
}
