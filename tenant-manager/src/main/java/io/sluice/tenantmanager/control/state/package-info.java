/** The state of the control shard. While a node runs, only {@code ControlMachine} and its rules change it. */
@NullMarked
package io.sluice.tenantmanager.control.state;

import org.jspecify.annotations.NullMarked;
