package io.sluice.rocketmqtests;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;

/** A name server and a broker of RocketMQ on loopback, without logins. Their JVM ends with this one at the latest. */
final class HomeRocketMq implements AutoCloseable {
    private static final Path JARS = Path.of("../../target/rocketmq");

    private static final String READY = "ready ";

    private final Process process;
    private final BufferedReader output;

    /** Returns before it serves. */
    HomeRocketMq(Path directory) throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx384m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--add-opens=java.base/java.nio=ALL-UNNAMED",
                        "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
                        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                        "-Duser.home=" + directory,
                        "-cp",
                        JARS.resolve("*").toString(),
                        "../benchmark/peers/RocketMqNode.java",
                        "enablePropertyFilter=true",
                        "recallMessageEnable=true",
                        "transactionCheckInterval=2000",
                        // A loaded machine must not make it reject sends.
                        "brokerFastFailureEnable=false",
                        "osPageCacheBusyTimeOutMills=60000",
                        "mappedFileSizeCommitLog=" + (32 << 20))
                .redirectError(Path.of("target", "rocketmq.log").toFile())
                .start();
        output = process.inputReader(UTF_8);
    }

    /** Returns the name server's address. Call it once. */
    String awaitAddress() throws IOException {
        return awaitLine(READY).substring(READY.length());
    }

    synchronized void createTopic(String topic, int queueCount) throws IOException {
        process.getOutputStream().write((topic + " " + queueCount + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
        awaitLine("created");
    }

    private String awaitLine(String start) throws IOException {
        return output.lines()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow(() -> new IOException("RocketMQ has ended: see target/rocketmq.log"));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
