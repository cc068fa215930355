package io.sluice.benchmark.drivers;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.SqsClientBuilder;

/** Configures the SQS client of the AWS SDK for Java. */
public final class SqsSdk {
    private SqsSdk() {}

    /** Returns a builder with the endpoint, the region and the signing key. All other settings are the defaults. */
    public static SqsClientBuilder builder(SqsCredentials credentials) {
        return SqsClient.builder()
                .endpointOverride(credentials.endpoint())
                .region(Region.of(credentials.region()))
                .credentialsProvider(StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(credentials.accessKeyId(), credentials.secret())));
    }
}
