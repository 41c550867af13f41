// SPDX-License-Identifier: Apache-2.0
/**
 * Cluster diagnostics: {@code admin doctor}, {@code admin upgrade} and replica verification.
 *
 * <p>Start at {@link io.meridian.control.doctor.Doctor}. A {@link io.meridian.control.doctor.Check} finds problems on
 * one node; {@code Diagnosis} and {@code UpgradeStatus} combine the reports of all nodes. {@link
 * io.meridian.control.doctor.ClusterPoller} collects the same reports for the management API.
 */
@NullMarked
package io.meridian.control.doctor;

import org.jspecify.annotations.NullMarked;
