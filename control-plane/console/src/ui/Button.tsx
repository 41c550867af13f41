// SPDX-License-Identifier: Apache-2.0
import type { LucideIcon } from "lucide-react";
import type { ReactNode } from "react";
import { Button as AriaButton, type ButtonProps as AriaButtonProps } from "react-aria-components";

interface ButtonProps extends Omit<AriaButtonProps, "className" | "children"> {
  variant?: "primary" | "secondary" | "quiet" | "danger";
  size?: "sm" | "md";
  icon?: LucideIcon;
  children?: ReactNode;
}

/** With `isPending` it shows a spinner and ignores presses, but keeps the focus. */
export function Button({ variant = "secondary", size = "md", icon: Icon, children, ...props }: ButtonProps): ReactNode {
  return (
    <AriaButton {...props} className={`button ${variant} ${size}`}>
      {props.isPending ? <span className="spinner" /> : Icon && <Icon aria-hidden />}
      {children}
    </AriaButton>
  );
}

interface IconButtonProps extends Omit<ButtonProps, "children"> {
  icon: LucideIcon;
  /** The accessible name and the tooltip. */
  label: string;
}

export function IconButton({
  variant = "quiet",
  size = "sm",
  icon: Icon,
  label,
  ...props
}: IconButtonProps): ReactNode {
  return (
    <AriaButton
      {...props}
      className={`button icon ${variant} ${size}`}
      aria-label={label}
      ref={(element) => element?.setAttribute("title", label)}
    >
      {props.isPending ? <span className="spinner" /> : <Icon aria-hidden />}
    </AriaButton>
  );
}
