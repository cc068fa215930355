package io.sluice.gatewaykafka.records;

import io.sluice.gateway.spi.session.Decompressor;
import io.sluice.gateway.spi.session.Decompressor.Codec;
import io.sluice.gateway.spi.session.ScratchBytes;
import java.nio.ByteBuffer;
import java.util.zip.DataFormatException;

/** Decompresses the records of a batch by its codec. <em>Confined to:</em> one thread. */
final class BatchInflation {
    private final Decompressor inflation = new Decompressor();

    /** @param in has an array, and is used up */
    void inflate(int codec, ByteBuffer in, ScratchBytes<BadBatch> out) throws BadBatch {
        try {
            switch (codec) {
                case BatchLayout.GZIP -> inflation.inflate(Codec.GZIP, in, out);
                case BatchLayout.SNAPPY -> inflation.inflate(Codec.SNAPPY, in, out);
                case BatchLayout.LZ4 -> inflation.inflate(Codec.LZ4, in, out);
                case BatchLayout.ZSTD -> inflation.inflate(Codec.ZSTD, in, out);
                default ->
                    throw BadBatch.unsupportedCompression(
                            "compression " + codec + " is unknown: use gzip, snappy, lz4 or zstd");
            }
        } catch (DataFormatException e) {
            throw BadBatch.malformed("the records cannot be decompressed (" + e.getMessage() + ")");
        } catch (LinkageError e) {
            throw BadBatch.unsupportedCompression("this node cannot load the library of zstd: use another compression,"
                    + " or give the node a java.io.tmpdir in which it may write and execute");
        }
    }
}
