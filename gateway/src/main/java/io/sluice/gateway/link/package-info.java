/** Sockets of all protocols, with their limits. Vert.x never queues a pooled buffer (ADR 0063). */
@NullMarked
package io.sluice.gateway.link;

import org.jspecify.annotations.NullMarked;
