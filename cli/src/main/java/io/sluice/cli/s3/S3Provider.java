package io.sluice.cli.s3;

import io.sluice.archive.BackupStore;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Opens {@code s3://BUCKET/PREFIX} with the variables that the tools of AWS read. */
public final class S3Provider implements BackupStore.Provider {
    static final String ADDRESSING = "AWS_S3_ADDRESSING_STYLE";

    private static final Pattern LOCATION =
            Pattern.compile("(?i:s3)://([A-Za-z0-9][\\w.-]{1,254})((?:/(?!\\.\\.?(?:/|$))[^/?#]+){0,50})/?");
    private static final int ATTEMPTS = 6;

    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public BackupStore open(String url, Map<String, String> environment) throws IOException {
        Matcher location = LOCATION.matcher(url);
        if (!location.matches()) {
            // Not repeated here, since it may hold a secret.
            throw new IOException("the URL must be s3://BUCKET/PREFIX: give the server in AWS_ENDPOINT_URL, and the"
                    + " credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        try {
            return new S3Store(
                    client(environment, location.group(1)), location.group(1), (location.group(2) + "/").substring(1));
        } catch (SdkException e) {
            throw new IOException("the settings for " + url + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static S3Client client(Map<String, String> environment, String bucket) throws IOException {
        Optional<String> named = first(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
        URI endpoint = named.isEmpty() ? null : endpoint(named.get());
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(Duration.ofSeconds(10))
                        .socketTimeout(Duration.ofSeconds(60)))
                .region(Region.of(
                        first(environment, "AWS_REGION", "AWS_DEFAULT_REGION").orElse("us-east-1")))
                .forcePathStyle(isInPath(environment, endpoint, bucket))
                .credentialsProvider(credentials(environment))
                // Many other stores know neither signed chunks nor trailing checksums. Uploads carry Content-MD5.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(calls -> calls.apiCallAttemptTimeout(Duration.ofMinutes(30))
                        .retryStrategy(retries -> retries.maxAttempts(ATTEMPTS)));
        return endpoint == null
                ? builder.crossRegionAccessEnabled(true).build()
                : builder.endpointOverride(endpoint).build();
    }

    /** Refuses {@code virtual} where the SDK would silently use the path all the same. */
    private static boolean isInPath(Map<String, String> environment, @Nullable URI endpoint, String bucket)
            throws IOException {
        String style = first(environment, ADDRESSING).orElse("auto").toLowerCase(Locale.ROOT);
        if (!List.of("auto", "path", "virtual").contains(style)) {
            throw new IOException(ADDRESSING + " is '" + style + "': give path, virtual or auto");
        }
        if (style.equals("virtual") && endpoint != null) {
            if (endpoint.getHost().matches("[0-9.]+|\\[.*")) {
                throw new IOException(ADDRESSING + "=virtual needs a host name in AWS_ENDPOINT_URL, not an IP address:"
                        + " give the name, or use path");
            }
            String inner = endpoint.getScheme().equals("https") ? "[a-z0-9-]" : "[a-z0-9.-]";
            if (!bucket.matches("[a-z0-9]" + inner + "{1,61}[a-z0-9]")) {
                throw new IOException("bucket '" + bucket + "' cannot be part of a host name: set " + ADDRESSING
                        + "=path, or use a bucket whose name has only a-z, 0-9 and hyphens");
            }
        }
        return style.equals("path") || (style.equals("auto") && endpoint != null);
    }

    private static URI endpoint(String text) throws IOException {
        String problem = "AWS_ENDPOINT_URL is '" + text + "': give a URL such as https://s3.example.com:9000";
        try {
            URI uri = new URI(text);
            if (!text.matches("https?://.+") || uri.getHost() == null) {
                throw new IOException(problem);
            }
            return uri;
        } catch (URISyntaxException e) {
            throw new IOException(problem, e);
        }
    }

    private static AwsCredentialsProvider credentials(Map<String, String> environment) throws IOException {
        Optional<String> id = first(environment, "AWS_ACCESS_KEY_ID");
        Optional<String> secret = first(environment, "AWS_SECRET_ACCESS_KEY");
        if (id.isEmpty() && secret.isEmpty()) {
            return DefaultCredentialsProvider.builder().build();
        }
        if (id.isEmpty() || secret.isEmpty()) {
            throw new IOException("only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY is set: set both");
        }
        Optional<String> token = first(environment, "AWS_SESSION_TOKEN");
        return StaticCredentialsProvider.create(
                token.isEmpty()
                        ? AwsBasicCredentials.create(id.get(), secret.get())
                        : AwsSessionCredentials.create(id.get(), secret.get(), token.get()));
    }

    private static Optional<String> first(Map<String, String> environment, String... names) {
        return Stream.of(names)
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
