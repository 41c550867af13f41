// SPDX-License-Identifier: Apache-2.0
import { useId, type ReactNode } from "react";
import {
  FieldError,
  Input,
  Label,
  Text,
  TextArea,
  TextField as AriaTextField,
  ToggleButton,
  ToggleButtonGroup,
  type TextFieldProps as AriaTextFieldProps,
} from "react-aria-components";

interface Labelled {
  label: string;
  /** Keeps the label for screen readers only. */
  isLabelHidden?: boolean;
  hint?: ReactNode;
  className?: string;
}

interface TextFieldProps extends Labelled, Omit<AriaTextFieldProps, "className" | "children"> {
  placeholder?: string;
  /** Marks the field as invalid, which also stops its form from being submitted. */
  error?: string;
  isMono?: boolean;
  /** Makes it a text area. */
  rows?: number;
}

/** A text area starts with the caret before its text, unlike an input. */
function caretAfterLine(area: HTMLTextAreaElement | null): void {
  if (area && !area.value.includes("\n")) {
    area.setSelectionRange(area.value.length, area.value.length);
  }
}

export function TextField(props: TextFieldProps): ReactNode {
  const { label, isLabelHidden, hint, className = "", placeholder, error, isMono, rows, ...rest } = props;
  const input = { className: isMono ? "input mono" : "input", placeholder, spellCheck: false, autoCapitalize: "off" };
  return (
    <AriaTextField autoComplete="off" isInvalid={error ? true : undefined} {...rest} className={`field ${className}`}>
      <Label className={isLabelHidden ? "visually-hidden" : ""}>{label}</Label>
      {rows === undefined ? (
        <Input {...input} />
      ) : (
        <TextArea {...input} rows={rows} ref={rest.autoFocus ? caretAfterLine : undefined} />
      )}
      {hint && (
        <Text slot="description" className="field-hint">
          {hint}
        </Text>
      )}
      <FieldError className="field-error">{error}</FieldError>
    </AriaTextField>
  );
}

export interface Option<T extends string> {
  value: T;
  label: string;
}

interface ChoiceProps<T extends string> extends Labelled {
  options: readonly Option<T>[];
  value: T;
  onChange: (value: T) => void;
  isDisabled?: boolean;
}

export function Select<T extends string>(props: ChoiceProps<T>): ReactNode {
  const { label, isLabelHidden, hint, className = "", options, value, onChange, isDisabled } = props;
  const id = useId();
  return (
    <div className={`field ${className}`}>
      <label htmlFor={id} className={isLabelHidden ? "visually-hidden" : undefined}>
        {label}
      </label>
      <select
        id={id}
        className="input"
        value={value}
        disabled={isDisabled}
        aria-describedby={hint ? `${id}-hint` : undefined}
        onChange={(event) => onChange(options[event.target.selectedIndex]?.value ?? value)}
      >
        {options.map((option) => (
          <option key={option.value} value={option.value}>
            {option.label}
          </option>
        ))}
      </select>
      {hint && (
        <span id={`${id}-hint`} className="field-hint">
          {hint}
        </span>
      )}
    </div>
  );
}

/** One of a few options, all visible. Each has the role `radio`. */
export function Segmented<T extends string>({
  label,
  options,
  value,
  onChange,
  isDisabled,
}: ChoiceProps<T>): ReactNode {
  return (
    <ToggleButtonGroup
      className="segmented"
      aria-label={label}
      disallowEmptySelection
      isDisabled={isDisabled}
      selectedKeys={[value]}
      onSelectionChange={(keys) => onChange(options.find((option) => keys.has(option.value))?.value ?? value)}
    >
      {options.map((option) => (
        <ToggleButton key={option.value} id={option.value}>
          {option.label}
        </ToggleButton>
      ))}
    </ToggleButtonGroup>
  );
}

interface CheckboxProps {
  label: ReactNode;
  hint?: ReactNode;
  isSelected: boolean;
  onChange: (isSelected: boolean) => void;
  isDisabled?: boolean;
}

export function Checkbox({ label, hint, isSelected, onChange, isDisabled }: CheckboxProps): ReactNode {
  return (
    <label className="checkbox">
      <input
        type="checkbox"
        checked={isSelected}
        disabled={isDisabled}
        onChange={(event) => onChange(event.target.checked)}
      />
      <span>
        {label}
        {hint && <span className="field-hint">{hint}</span>}
      </span>
    </label>
  );
}
