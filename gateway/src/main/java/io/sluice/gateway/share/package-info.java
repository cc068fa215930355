/**
 * Shares streams between tenants. A tenant, the <em>owner</em>, offers a stream to another tenant, the <em>reader</em>.
 * When the reader accepts, a <em>link</em> copies the stream into one of the reader's queues. This package runs the
 * links, and {@code LoopLinks} is its entry class.
 */
@NullMarked
package io.sluice.gateway.share;

import org.jspecify.annotations.NullMarked;
