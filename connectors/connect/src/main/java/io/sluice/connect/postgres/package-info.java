/** Reads the catalogue, the rows and the write-ahead log of PostgreSQL. */
@NullMarked
package io.sluice.connect.postgres;

import org.jspecify.annotations.NullMarked;
