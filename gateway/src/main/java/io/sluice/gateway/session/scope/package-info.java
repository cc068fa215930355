/**
 * What all parts of one session share. Start with {@code SessionScope}, which each producer, consumer and request
 * receives; {@code SessionLoop} is its view of the event loop.
 *
 * <p>The other classes account for the session ({@code SessionHeap}, {@code OpenRequests},
 * {@code RequestsAwaitingTokens}), keep state that several parts use ({@code SessionStateClaims},
 * {@code WorkerLeases}), or encode the ids that clients see ({@code Handles}, {@code ConsumerIds}, {@code Receipts}).
 */
@NullMarked
package io.sluice.gateway.session.scope;

import org.jspecify.annotations.NullMarked;
