package io.trivet.bench.load.pair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trivet.torture.options.CommandLines;
import io.trivet.torture.options.UsageException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("gate")
class PairOptionsTest {

    private static PairCommand parse(String options) {
        return CommandLines.parse(new PairCommand(), ("--with etcd --apis grpc " + options).split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--scale 100                       | [get, grpc, 32 clients, get, grpc, 1 client]",
                "--rates 9,9 --to follower         | [get, grpc, follower, 9 a second]",
                "--rates 9 --clients 1 --to leader | [get, grpc, leader, 1 client, get, grpc, leader, 9 a second]"
            })
    void when_loadsAreChosen_then_eachHasOneLine(String options, String lines) {
        assertEquals(lines, parse("--workloads get " + options).lines().toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--clients 32    | [set, grpc, 32 clients]",
                "--rates 9       | [set, grpc, 32 clients, renewal, grpc, 32 clients]",
                "--round-trip 20 | [set, grpc, 32 clients, renewal, grpc, 32 clients]"
            })
    void when_linesMakeFewCalls_then_manyClientsWarmUpTheirWorkloads(String options, String lines) {
        PairCommand pair = parse("--workloads renewal,create-6k --to leader " + options);
        assertEquals(lines, pair.warmUpLines().toString());
    }

    @Test
    void when_callsArriveAtARate_then_turnsHaveTheGivenLength_andASecondsCallsMayBeInFlight() {
        Line line = parse("--rates 200 --turn 500 --turns 3 --scale 1").lines().getFirst();
        assertEquals(
                List.of(new Traffic.Turns(1, 60), new Traffic.Turns(3, 100)), List.of(line.warmUp(), line.measured()));
        assertEquals(200, line.traffic().clients());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--round-trip -1   | --round-trip takes a number from 0 to 400, not -1",
                "--round-trip 20ms | --round-trip takes a number from 0 to 400, not 20ms",
                "--rates 100,0     | --rates takes a number from 1 to 20000, not 0",
                "--turn 2          | --turn takes a number from 100 to 60000, not 2",
                "--to observer     | --to takes all, leader, follower, not observer"
            })
    void when_aValueIsWrong_then_theCauseIsNamed(String options, String message) {
        assertEquals(
                message,
                assertThrows(UsageException.class, () -> parse(options)).getMessage());
    }
}
