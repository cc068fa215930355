package io.sluice.log.raft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.rpc.impl.core.DefaultRaftClientService;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.sluice.log.segment.ArrivingSegment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * Downloads the files of a snapshot from the leader, and skips the unused end of each segment file. Segment files have
 * a fixed size, but their data ends with a record called the <em>seal</em>. Once the seal has arrived, this class
 * reports the end of the file to JRaft.
 *
 * <p>Only the follower takes part in this, so the leader may run any release. JRaft's copier calls only the two
 * overridden methods. Safe for any thread.
 */
final class TrimmingClient extends DefaultRaftClientService {
    private final RaftClientService leaders;
    private final Map<String, ArrivingSegment> arriving = new ConcurrentHashMap<>();

    // The superclass keeps its two arguments for methods that the copier does not call.
    @SuppressWarnings("NullAway")
    TrimmingClient(RaftClientService leaders) {
        super(null, null);
        this.leaders = leaders;
    }

    @Override
    public boolean connect(Endpoint leader) {
        return leaders.connect(leader);
    }

    @Override
    public Future<Message> getFile(
            Endpoint leader, GetFileRequest request, int timeoutMs, RpcResponseClosure<GetFileResponse> done) {
        if (!request.getFilename().startsWith(PinnedSegments.DIRECTORY + "/")) {
            return leaders.getFile(leader, request, timeoutMs, done);
        }
        ArrivingSegment segment = arriving.computeIfAbsent(request.getFilename(), name -> new ArrivingSegment());
        return leaders.getFile(leader, request, timeoutMs, new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                if (status.isOk()) {
                    GetFileResponse part = getResponse();
                    boolean sealed = segment.take(part.getData().asReadOnlyByteBuffer());
                    done.setResponse(sealed ? part.toBuilder().setEof(true).build() : part);
                }
                done.run(status);
            }
        });
    }

    /** Restores the size and the trailer of a fetched segment. Call it before the snapshot lists the file. */
    void complete(Path directory, String name) throws IOException {
        ArrivingSegment segment = arriving.remove(name);
        if (segment != null) {
            segment.complete(directory.resolve(name));
        }
    }
}
