// SPDX-License-Identifier: Apache-2.0
/**
 * The contract between the REST frontend and a service that runs internal commands in its clients' sessions.
 *
 * <p>Start reading at {@link io.meridian.router.service.RequestSession}.
 */
@NullMarked
package io.meridian.router.service;

import org.jspecify.annotations.NullMarked;
