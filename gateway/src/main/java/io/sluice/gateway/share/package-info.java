/** Runs the links that copy offered streams into the queues of other tenants. */
@NullMarked
package io.sluice.gateway.share;

import org.jspecify.annotations.NullMarked;
