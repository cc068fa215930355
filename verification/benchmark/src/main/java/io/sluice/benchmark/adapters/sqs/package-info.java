/** {@code bench sqs}, which measures the SQS adapter with signed requests and with the AWS SDK. */
@NullMarked
package io.sluice.benchmark.adapters.sqs;

import org.jspecify.annotations.NullMarked;
