/**
 * Checks that can refuse a change before it is made, and that the control shard's state machine cannot perform. Most of
 * them need state that only the data shards have, such as policies, subscriptions or open transactions. Each class is
 * one independent check. {@code ChangeRequests} runs them for commands of the control log, and {@code RoutingChanges}
 * for changes of policies.
 */
@NullMarked
package io.sluice.tenantmanager.service.check;

import org.jspecify.annotations.NullMarked;
