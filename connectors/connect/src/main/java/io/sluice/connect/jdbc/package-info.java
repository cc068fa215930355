/** Connections, tables, and the differences between databases. */
@NullMarked
package io.sluice.connect.jdbc;

import org.jspecify.annotations.NullMarked;
