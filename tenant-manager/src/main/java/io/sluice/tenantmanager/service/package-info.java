/**
 * Runs the control shard on this node, and makes every change that an operator or a client requests.
 *
 * <p>This package has {@link ControlService}, which opens the control log, appends commands to it, and starts the
 * background work of the leader. Its other classes are the parts of that service. A change passes through the
 * sub-packages in this order:
 *
 * <ul>
 *   <li>{@code clients} turns the administrative calls of other brokers' protocols into changes. The admin API does the
 *       same in {@code rest}.
 *   <li>{@code change} has {@code ChangeRequests}, which every change passes (ADR 0186). Start reading there.
 *   <li>{@code permission} decides whether the requester may make the change.
 *   <li>{@code check} refuses a change for reasons that only the data shards can provide.
 *   <li>{@code forecast} finds the messages that the change would drop.
 *   <li>{@code inuse} finds the queues, routes and API keys that it would remove although they are in use.
 *   <li>{@code reconcile} sends a committed change to the data shards. Clients see a new queue only when its shard has
 *       confirmed it (ADR 0004).
 * </ul>
 *
 * <p>Two more sub-packages are outside that path: {@code upkeep} has the commands that the leader proposes without a
 * request, and {@code inspect} reads the data shards for all of the above.
 */
@NullMarked
package io.sluice.tenantmanager.service;

import org.jspecify.annotations.NullMarked;
