/** The verdict of a node's health. It has no clock, thread or IO of its own. */
@NullMarked
package io.sluice.log.api.health;

import org.jspecify.annotations.NullMarked;
