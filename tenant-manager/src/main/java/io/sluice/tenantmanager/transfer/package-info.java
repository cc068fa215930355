/** Export and import of a tenant while the cluster runs, as if its groups moved through a file (ADR 0110). */
@NullMarked
package io.sluice.tenantmanager.transfer;

import org.jspecify.annotations.NullMarked;
