/**
 * The gateway's core behind {@code Operations}. Start with {@code Connection}: it logs a client in through
 * {@code Handshake}, and then has a {@code Session}, which passes each request to a sub-package. {@code LoopContext}
 * contains the connections of one event loop.
 *
 * <p>Each sub-package imports only packages that precede it in this list:
 *
 * <ol>
 *   <li>{@code node}: the services that all event loops share;
 *   <li>{@code scope}: the state that all parts of one session share;
 *   <li>{@code lookup}: queues, partitions and subscriptions by name;
 *   <li>{@code consumer}: a consumer in one shard, which can be resumed on any node (ADR 0031);
 *   <li>{@code merged}: a consumer of all partitions of a queue (ADR 0163);
 *   <li>{@code producer}, {@code pull}, {@code declare} and {@code reply}: the other requests.
 * </ol>
 */
@NullMarked
package io.sluice.gateway.session;

import org.jspecify.annotations.NullMarked;
