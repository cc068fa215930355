/** What a node knows of the release with format 0. Nothing here is on the path of today's clients. */
@NullMarked
package io.sluice.format0;

import org.jspecify.annotations.NullMarked;
