/** The rules that evaluate a node's health. They have no clock, thread or I/O of their own. */
@NullMarked
package io.sluice.log.api.health;

import org.jspecify.annotations.NullMarked;
