/** Export and import of a tenant while the cluster runs. */
@NullMarked
package io.sluice.tenantmanager.transfer;

import org.jspecify.annotations.NullMarked;
