// SPDX-License-Identifier: Apache-2.0
import { Component, Suspense, type ReactNode } from "react";
import { ErrorState, Loading } from "../ui/states";

/** Contains a view that is still downloading or has crashed, so that the navigation keeps working. */
export class ViewBoundary extends Component<{ children: ReactNode }, { error?: unknown }> {
  override state: { error?: unknown } = {};

  static getDerivedStateFromError(error: unknown): { error: unknown } {
    return { error };
  }

  override render(): ReactNode {
    // After an upgrade the node no longer has this page's scripts, and only a reload helps.
    return this.state.error === undefined ? (
      <Suspense fallback={<Loading />}>{this.props.children}</Suspense>
    ) : (
      <ErrorState title="Cannot show this view" error={this.state.error} onRetry={() => location.reload()} />
    );
  }
}
