package io.sluice.benchmark.singlemessages;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The least work that a durable broker must do, in one thread. It reads what the producers have sent, writes that to
 * one file with one fsync, and then confirms it and sends it to the consumers. There are no acks and no checks.
 *
 * <p>Its arguments are the file and the number of tenants. It prints its port, and then accepts each tenant's producer
 * and consumer in that order. A confirm is one byte. The program ends when a producer disconnects.
 */
public final class FsyncEcho {
    private static final int FILE_BYTES = 64 << 20;
    private static final int BATCH_BYTES = 4 << 20;

    private final FileChannel file;
    private final Selector selector = Selector.open();
    private final ByteBuffer batch = ByteBuffer.allocateDirect(BATCH_BYTES);
    private final ByteBuffer confirms = ByteBuffer.allocateDirect(BATCH_BYTES / TenantLoad.SIZE_BYTES + 1);
    private final List<Read> reads = new ArrayList<>();
    private long filePosition;

    private static final class Tenant {
        final SocketChannel producer;
        final SocketChannel consumer;
        int unconfirmedBytes;

        Tenant(SocketChannel producer, SocketChannel consumer) {
            this.producer = producer;
            this.consumer = consumer;
        }
    }

    private record Read(Tenant tenant, int position, int bytes) {}

    private FsyncEcho(FileChannel file) throws IOException {
        this.file = file;
    }

    public static void main(String[] args) throws IOException {
        try (FileChannel file = FileChannel.open(
                        Path.of(args[0]),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
                ServerSocketChannel listener = ServerSocketChannel.open()) {
            FsyncEcho echo = new FsyncEcho(file);
            echo.fill();
            listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1_024);
            System.out.println(listener.socket().getLocalPort());
            for (int tenant = Integer.parseInt(args[1]); tenant > 0; tenant--) {
                echo.add(new Tenant(listener.accept(), listener.accept()));
            }
            while (echo.read()) {
                echo.fsync();
                echo.respond();
            }
        }
    }

    /** An fsync is fastest where the file has been written before, as in a recycled segment. */
    private void fill() throws IOException {
        for (long position = 0; position < FILE_BYTES; position += BATCH_BYTES) {
            file.write(batch.clear(), position);
        }
        file.force(true);
    }

    private void add(Tenant tenant) throws IOException {
        tenant.consumer.setOption(StandardSocketOptions.TCP_NODELAY, true);
        tenant.producer.setOption(StandardSocketOptions.TCP_NODELAY, true);
        tenant.producer.configureBlocking(false).register(selector, SelectionKey.OP_READ, tenant);
    }

    private boolean read() throws IOException {
        batch.clear();
        reads.clear();
        selector.select();
        for (SelectionKey key : selector.selectedKeys()) {
            Tenant tenant = (Tenant) key.attachment();
            int position = batch.position();
            if (tenant.producer.read(batch) < 0) {
                return false;
            }
            reads.add(new Read(tenant, position, batch.position() - position));
        }
        selector.selectedKeys().clear();
        return true;
    }

    private void fsync() throws IOException {
        batch.flip();
        filePosition = filePosition + batch.remaining() > FILE_BYTES ? 0 : filePosition;
        while (batch.hasRemaining()) {
            filePosition += file.write(batch, filePosition);
        }
        file.force(false);
    }

    private void respond() throws IOException {
        for (Read read : reads) {
            Tenant tenant = read.tenant;
            tenant.unconfirmedBytes += read.bytes;
            write(tenant.producer, confirms.clear().limit(tenant.unconfirmedBytes / TenantLoad.SIZE_BYTES));
            tenant.unconfirmedBytes %= TenantLoad.SIZE_BYTES;
            write(tenant.consumer, batch.slice(read.position, read.bytes));
        }
    }

    private static void write(SocketChannel socket, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            socket.write(bytes);
        }
    }
}
