/** Backups in an object store. Only this package uses the AWS SDK. */
@NullMarked
package io.sluice.cli.s3;

import org.jspecify.annotations.NullMarked;
