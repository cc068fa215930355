/** Listeners and event loops. An HTTP response is written only on its connection's event loop. */
@NullMarked
package io.sluice.gateway.server;

import org.jspecify.annotations.NullMarked;
