package io.sluice.gateway.read;

import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.StreamReader.From;
import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamPage.Piece;
import io.sluice.queuegroups.api.StreamRead.Cursor;
import java.util.ArrayDeque;
import java.util.List;

/** One stream of a read: what its shard sent, and what the sink took. <em>Confined to:</em> one thread at a time. */
final class ReadPortion {
    final From from;
    final QueueRef queue;
    final Cursor cursor;
    /** The pieces that have not been passed to the sink yet. */
    final ArrayDeque<Piece> pieces = new ArrayDeque<>(0);
    /** The shard's response, without its pieces. */
    Part part = Part.UNAVAILABLE;

    int count;
    int bytes;
    /** The offset at which the reader continues. */
    long nextOffset;

    ReadPortion(PolledStream stream, Cursor cursor) {
        this.from = stream.from;
        this.queue = stream.queue();
        this.cursor = cursor;
        this.nextOffset = from.offset();
    }

    void arrived(Part sent) {
        pieces.addAll(sent.pieces());
        part = sent.with(List.of());
    }
}
