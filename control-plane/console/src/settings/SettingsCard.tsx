// SPDX-License-Identifier: Apache-2.0
import type { ReactNode } from "react";
import { Form } from "react-aria-components";
import { Button } from "../ui/Button";
import { Facts, type Fact } from "../ui/Facts";
import { Card } from "../ui/layout";
import { ChangeError } from "../ui/states";
import { useUnsavedWarning } from "../ui/unsaved";
import { useLockReason } from "./lock";
import type { FormState } from "./useSettingsForm";

interface SettingsCardProps {
  title: string;
  description?: string;
  /** Shown in place of the controls if the caller cannot change the database. */
  facts: readonly Fact[];
  form: FormState;
  actions?: ReactNode;
  children: ReactNode;
}

/** Settings that are saved together. */
export function SettingsCard({ title, description, facts, form, actions, children }: SettingsCardProps): ReactNode {
  useUnsavedWarning(form.isDirty);
  if (useLockReason() !== undefined) {
    return (
      <Card title={title} description={description}>
        <Facts facts={facts} />
      </Card>
    );
  }
  return (
    <Card title={title} description={description} actions={actions}>
      <Form
        className="stack"
        aria-label={title}
        onSubmit={(event) => {
          event.preventDefault();
          if (form.isDirty && !form.isSaving) {
            form.save();
          }
        }}
      >
        {/* What is typed during a save would be lost when the form is cleared. */}
        <fieldset className="stack settings-fields" disabled={form.isSaving}>
          {children}
        </fieldset>
        {form.isDirty && (
          <>
            <ChangeError error={form.error} />
            <div className="row settings-actions">
              <span className="grow muted small">Not saved yet</span>
              <Button onPress={form.discard} isDisabled={form.isSaving}>
                Discard
              </Button>
              <Button type="submit" variant="primary" isPending={form.isSaving}>
                Save
              </Button>
            </div>
          </>
        )}
      </Form>
    </Card>
  );
}
