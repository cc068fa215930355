package io.sluice.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lists the places in a node that may decompress. A new one needs a reservation, or a stated bound. */
final class GrowthTest {
    private static final String DECOMPRESSORS = "net\\.jpountz\\.lz4\\..*|com\\.github\\.luben\\.zstd\\.Zstd.*"
            + "|java\\.util\\.zip\\.(Inflater.*|GZIPInputStream|ZipInputStream|ZipFile)"
            + "|io\\.netty\\.handler\\.codec\\.compression\\..*|org\\.xerial\\.snappy\\..*";

    /** Returns one name for each class, so a class cannot hide behind one of the same name in another module. */
    private static List<String> usersOf(String targetPattern) {
        List<String> users = new ArrayList<>();
        for (JavaClass type : Ours.classes()) {
            boolean inANode = Module.of(type).map(Module::runsInANode).orElse(true);
            if (inANode
                    && type.getAccessesFromSelf().stream()
                            .anyMatch(access -> !access.getTargetOwner().equals(type)
                                    && (access.getTargetOwner().getName() + "#" + access.getName())
                                            .matches(targetPattern))) {
                users.add(type.getName().substring(type.getPackageName().length() + 1));
            }
        }
        return users;
    }

    @Test
    void onlyListedClassesDecompress() {
        assertThat(usersOf("(" + DECOMPRESSORS + ")#.*"))
                .containsExactlyInAnyOrder(
                        // Takes a Reservation.
                        "PlainBodies",
                        // Behind RecordDecoder and BodyDecompressor, see below.
                        "Decompressor",
                        // Limited by CompressedEntry.MAX_PLAIN_BYTES, or by the size of a span.
                        "BlockCodec",
                        // Takes a HeapReservation.
                        "Examination",
                        // Behind PageCharge.
                        "MessageSearch",
                        // Only compresses, and at most BatchCompressor.MAX_BYTES.
                        "BatchCompressor$Workspace");
    }

    @Test
    void kafkasBatchesAreDecodedOnlyWhereTheirMemoryIsReserved() {
        assertThat(usersOf(".*\\.Decompressor#inflate"))
                .containsExactlyInAnyOrder("BatchInflation", "BodyDecompressor");
        assertThat(usersOf(".*\\.BatchInflation#inflate")).containsExactly("RecordDecoder");
        assertThat(usersOf(".*\\.RecordDecoder#decode")).containsExactly("PendingBatch");
    }
}
