package io.trivet.server.raft.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.io.LocalDirReader;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GetFileProcessorTest {
    /** Fewer bytes than the smallest buffer that JRaft reads into. */
    private static final int PART = 700;

    @Test
    void when_partIsAskedFor_then_noMoreIsSent(@TempDir Path folder) throws Exception {
        byte[] content = new byte[10 * PART + 1];
        new Random(1).nextBytes(content);
        Files.write(folder.resolve("file"), content);
        long reader = FileService.getInstance().addReader(new LocalDirReader(folder.toString()));
        GetFileProcessor processor = new GetFileProcessor(Runnable::run, request -> true);
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        for (int part = 0; part <= 10; part++) {
            GetFileRequest request = GetFileRequest.newBuilder()
                    .setReaderId(reader)
                    .setFilename("file")
                    .setOffset(received.size())
                    .setCount(PART)
                    .build();
            GetFileResponse answer = (GetFileResponse) processor.processRequest(request, null);
            assertEquals(part < 10 ? PART : 1, answer.getData().size());
            assertEquals(part == 10, answer.getEof());
            answer.getData().writeTo(received);
        }
        assertArrayEquals(content, received.toByteArray());
    }
}
