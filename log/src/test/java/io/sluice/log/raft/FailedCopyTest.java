package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.TimerManager;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.impl.core.DefaultRaftClientService;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.sluice.log.segment.ArrivingSegment;
import io.sluice.log.segment.LogRecord;
import io.sluice.log.segment.RecordType;
import io.sluice.log.segment.SegmentOptions;
import io.sluice.log.segment.SegmentStore;
import io.sluice.log.segment.TrimmedSegments;
import io.sluice.log.spi.FileLayer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JRaft's copier fetches a snapshot of five segments from a leader, which may fail after two. */
final class FailedCopyTest {
    private static final List<String> SEGMENTS =
            List.of("segments/a", "segments/b", "segments/c", "segments/d", "segments/e");
    private static final Status FAILED = new Status(RaftError.ECANCELED, "JRaft does not retry after this error");

    @TempDir
    Path folder;

    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final TimerManager retries = new TimerManager(1);
    private ThrottledSnapshotStorage follower;
    private SnapshotReader offered;

    @BeforeEach
    void offerSnapshot() throws IOException {
        follower = storage("follower");
        ThrottledSnapshotStorage leader = storage("leader");
        try (SnapshotWriter writer = leader.create(false)) {
            for (String name : SEGMENTS) {
                Files.writeString(Path.of(writer.getPath(), name), name);
                writer.addFile(name, PinnedSegments.metaOf(name));
            }
            writer.saveMeta(SnapshotMeta.newBuilder()
                    .setLastIncludedIndex(9)
                    .setLastIncludedTerm(1)
                    .build());
        }
        offered = leader.open();
    }

    @AfterEach
    void withdrawSnapshot() throws IOException {
        offered.close();
        retries.shutdown();
    }

    @Test
    void aCopyEndsAtItsFirstFailureAndTheNextOneFetchesOnlyTheRest() throws Exception {
        assertThat(copy(2, answer -> answer.run(FAILED)).isOk()).isFalse();
        assertThat(asked).hasSize(3);
        assertNextCopyFetchesTheRest();
    }

    @Test
    void anExceptionFailsOnlyItsCopy() throws Exception {
        SnapshotCopier failed = copy(2, answer -> {
            throw new IllegalStateException("planted");
        });
        assertThat(failed.getErrorMsg()).contains("planted");
        failed.close();
        assertNextCopyFetchesTheRest();
    }

    /** JRaft ends a replica whose copy fails with EIO. */
    @Test
    void aReadErrorOfTheLeaderIsNoFailureOfTheFollowersDisk() throws Exception {
        Path file = Path.of(offered.getPath(), SEGMENTS.get(0));
        Path hidden = Files.move(file, folder.resolve("hidden"));
        SnapshotCopier failed = copy(Integer.MAX_VALUE, answer -> {});
        assertThat(failed.getErrorMsg()).contains(SEGMENTS.get(0));
        assertThat(failed.getRaftError()).isEqualTo(RaftError.EHOSTDOWN);
        Files.move(hidden, file);
        try (SnapshotReader copied = copy(Integer.MAX_VALUE, answer -> {}).getReader()) {
            assertThat(copied.listFiles()).hasSameElementsAs(SEGMENTS);
        }
    }

    @Test
    void aFailureOfTheFollowersDiskStaysOne() throws Exception {
        Files.createFile(folder.resolve("follower/temp"));
        assertThat(copy(Integer.MAX_VALUE, answer -> {}).getRaftError()).isEqualTo(RaftError.EIO);
    }

    /** The leader is JRaft's own file service, as in every release. */
    @Test
    void aSegmentIsFetchedOnlyUpToItsSealAndArrivesWhole() throws Exception {
        Path sent = sealedSegment(268_000);

        try (SnapshotReader copied = copy(Integer.MAX_VALUE, answer -> {}).getReader()) {
            assertThat(asked)
                    .filteredOn(SEGMENTS.get(0)::equals)
                    .as("parts of 128 kB")
                    .hasSize(3);
            assertThat(Files.mismatch(sent, Path.of(copied.getPath(), SEGMENTS.get(0))))
                    .isEqualTo(-1);
        }
    }

    @Test
    void aSegmentWithADamagedRecordHeaderIsFetchedWholeForItsRepair() throws Exception {
        Path sent = sealedSegment(1_000);
        byte[] bytes = Files.readAllBytes(sent);
        bytes[4096 + 9] ^= 1;
        Files.write(sent, bytes);

        try (SnapshotReader copied = copy(Integer.MAX_VALUE, answer -> {}).getReader()) {
            assertThat(Files.mismatch(sent, Path.of(copied.getPath(), SEGMENTS.get(0))))
                    .isEqualTo(-1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 40, 4_100})
    void theSealIsFoundWhereverThePartsAreCut(int partBytes) throws Exception {
        Path sent = sealedSegment(1_000);
        byte[] bytes = Files.readAllBytes(sent);
        ArrivingSegment segment = new ArrivingSegment();
        long end = partBytes;

        while (!segment.take(ByteBuffer.wrap(bytes, (int) end - partBytes, partBytes))) {
            end += partBytes;
        }

        assertThat(end - TrimmedSegments.usedBytes(sent)).isBetween(0L, partBytes - 1L);
    }

    /** Makes the first file of the offered snapshot a real segment of 2 MB, with ten entries. */
    private Path sealedSegment(int bodyBytes) throws IOException {
        Path file = Path.of(offered.getPath(), SEGMENTS.get(0));
        Files.delete(file);
        SegmentOptions options = new SegmentOptions(2 << 20, 1, 0);
        try (SegmentStore store = SegmentStore.open(FileLayer.disk(), folder.resolve("store"), options, fatal -> {})) {
            store.append(LongStream.rangeClosed(1, 10)
                    .mapToObj(index -> new LogRecord(index, 1, RecordType.DATA, ByteBuffer.allocate(bodyBytes / 10)))
                    .toList());
            store.link(store.upTo(10).get(0).name(), file);
        }
        return file;
    }

    private void assertNextCopyFetchesTheRest() throws Exception {
        asked.clear();
        try (SnapshotReader copied =
                copy(SEGMENTS.size(), answer -> answer.run(FAILED)).getReader()) {
            assertThat(asked).hasSize(3);
            assertThat(SEGMENTS)
                    .allSatisfy(
                            name -> assertThat(Path.of(copied.getPath(), name)).hasContent(name));
        }
    }

    private ThrottledSnapshotStorage storage(String name) {
        var storage = new ThrottledSnapshotStorage(folder.resolve(name).toString(), new RaftOptions(), bytes -> bytes);
        storage.setServerAddr(new Endpoint(name, 1));
        assertThat(storage.init(null)).isTrue();
        return storage;
    }

    private static void serve(GetFileRequest request, RpcResponseClosure<GetFileResponse> answer) {
        Message response = FileService.getInstance().handleGetFile(request, null);
        if (response instanceof ErrorResponse error) {
            answer.run(new Status(error.getErrorCode(), error.getErrorMsg()));
        } else {
            answer.setResponse((GetFileResponse) response);
            answer.run(Status.OK());
        }
    }

    private SnapshotCopier copy(int servedCount, Consumer<RpcResponseClosure<?>> failure) throws InterruptedException {
        SnapshotCopierOptions options = new SnapshotCopierOptions();
        options.setGroupId("copy");
        options.setTimerManager(retries);
        options.setRaftOptions(new RaftOptions());
        options.setNodeOptions(new NodeOptions());
        options.getNodeOptions().setFilterBeforeCopyRemote(true);
        options.setRaftClientService(new DefaultRaftClientService(null, null) {
            @Override
            public boolean connect(Endpoint leader) {
                return true;
            }

            @Override
            public Future<Message> getFile(
                    Endpoint leader,
                    GetFileRequest request,
                    int timeoutMs,
                    RpcResponseClosure<GetFileResponse> answer) {
                if (SEGMENTS.contains(request.getFilename())) {
                    asked.add(request.getFilename());
                }
                if (asked.size() > servedCount) {
                    failure.accept(answer);
                } else {
                    serve(request, answer);
                }
                return new CompletableFuture<>();
            }
        });
        SnapshotCopier copier = follower.startToCopyFrom(offered.generateURIForCopy(), options);
        copier.join();
        return copier;
    }
}
