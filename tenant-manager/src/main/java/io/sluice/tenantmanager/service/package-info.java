/**
 * The control machine on its replicated log, and the work that follows from it. Every change passes
 * {@code ChangeRequests} (ADR 0186). Clients see a new queue only when its shard has confirmed it (ADR 0004).
 */
@NullMarked
package io.sluice.tenantmanager.service;

import org.jspecify.annotations.NullMarked;
