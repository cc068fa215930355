/** Reads, checks and renews the certificates for clients and for other nodes. */
@NullMarked
package io.sluice.app.tls;

import org.jspecify.annotations.NullMarked;
