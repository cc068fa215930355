/**
 * Mutual TLS for Hazelcast's connections, which its Community edition lacks. The classes use private interfaces of
 * Hazelcast, so a new version of it needs {@code GridTlsIT}.
 */
@NullMarked
package io.sluice.app.grid.tls;

import org.jspecify.annotations.NullMarked;
