package io.sluice.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.json.JsonObject;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/** One socket for signed requests that no SDK would send. It reads answers only when asked to. */
final class RawClient implements AutoCloseable {
    private static final String LENGTH = "content-length: ";

    private final Socket socket = new Socket();
    private final InputStream in;

    RawClient(URI endpoint) throws IOException {
        socket.setReceiveBufferSize(64 * 1024);
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()));
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** @param parameters in ASCII */
    static byte[] signed(SqsAccess access, String action, JsonObject parameters) {
        String body = parameters.encode();
        SdkHttpRequest request = SdkHttpRequest.builder()
                .uri(access.endpoint())
                .method(SdkHttpMethod.POST)
                .putHeader("X-Amz-Target", "AmazonSQS." + action)
                .putHeader("Content-Length", Integer.toString(body.length()))
                .build();
        StringBuilder head = new StringBuilder("POST / HTTP/1.1\r\n");
        AwsV4HttpSigner.create()
                .sign(sign -> sign.identity(AwsBasicCredentials.create(access.accessKeyId(), access.secret()))
                        .request(request)
                        .payload(ContentStreamProvider.fromUtf8String(body))
                        .putProperty(AwsV4FamilyHttpSigner.SERVICE_SIGNING_NAME, "sqs")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-west-1"))
                .request()
                .forEachHeader((name, values) -> head.append(name + ": " + values.get(0) + "\r\n"));
        return (head + "\r\n" + body).getBytes(UTF_8);
    }

    void send(byte[] request) throws IOException {
        socket.getOutputStream().write(request);
    }

    /** The body of the next answer. */
    String read() throws IOException {
        int bytes = 0;
        for (String line = line(); !line.isEmpty(); line = line()) {
            if (line.startsWith(LENGTH)) {
                bytes = Integer.parseInt(line.substring(LENGTH.length()));
            }
        }
        return new String(in.readNBytes(bytes), UTF_8);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the node closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
