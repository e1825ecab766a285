package io.trivet.simulation.scenario;

import static io.trivet.simulation.scenario.Requests.bytes;
import static io.trivet.simulation.scenario.Requests.text;

import io.trivet.server.service.ReadOptions;
import io.trivet.server.service.ReadOptions.Consistency;
import io.trivet.simulation.run.Run;
import io.trivet.simulation.run.Scenario;
import io.trivet.statemachine.command.Command;
import io.trivet.statemachine.command.Comparison;
import io.trivet.statemachine.command.KeyRange;
import io.trivet.statemachine.command.Lifetime;
import io.trivet.statemachine.command.Operation;
import io.trivet.statemachine.list.ListRequest;
import io.trivet.statemachine.list.ListRequest.Detail;
import io.trivet.statemachine.list.ListRequest.Folding;
import io.trivet.statemachine.list.ListResult;
import io.trivet.statemachine.outcome.OperationResult;
import io.trivet.statemachine.outcome.Outcome;
import io.trivet.torture.multikey.Call;
import io.trivet.torture.multikey.Item;
import io.trivet.torture.multikey.Keys;
import io.trivet.torture.multikey.Replay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Transfers between accounts, a queue, and lists of both: all of them agree with one order of revisions. */
public final class Transactions implements Scenario {
    private static final int ACCOUNTS = 4;
    private static final int BALANCE = 100;
    private static final int WHOLE = 1_000;
    private static final int SHORT_PAGE = 2;

    @Override
    public void begin(Run run) {
        Map<String, Long> absent = new TreeMap<>();
        Map<String, String> balances = new TreeMap<>();
        for (int i = 0; i < ACCOUNTS; i++) {
            absent.put(account(i), 0L);
            balances.put(account(i), Integer.toString(BALANCE));
        }
        transact(run, 0, absent, balances);
    }

    private static String account(int number) {
        return Keys.BANK + number;
    }

    @Override
    public void step(Run run, Random random) {
        int node = random.nextInt(run.cluster().size());
        int page = random.nextBoolean() ? WHOLE : SHORT_PAGE;
        String prefix = random.nextBoolean() ? Keys.BANK : Keys.QUEUE;
        switch (random.nextInt(6)) {
            case 0, 1 ->
                transfer(
                        run, node, random.nextInt(ACCOUNTS), 1 + random.nextInt(ACCOUNTS - 1), random.nextInt(BALANCE));
            case 2 -> append(run, node);
            case 3 -> delete(run, node, random.nextInt(3));
            case 4 -> list(run, node, prefix, page, false);
            default -> list(run, node, prefix, page, true);
        }
    }

    private static void transfer(Run run, int node, int from, int by, int amount) {
        list(run, node, Keys.BANK, WHOLE, false).thenAccept(items -> {
            Map<String, Item> bank = new HashMap<>();
            items.forEach(item -> bank.put(item.key(), item));
            Item source = bank.get(account(from));
            Item target = bank.get(account((from + by) % ACCOUNTS));
            if (source != null && target != null) {
                transact(
                        run,
                        node,
                        new TreeMap<>(Map.of(source.key(), source.modRevision(), target.key(), target.modRevision())),
                        new TreeMap<>(
                                Map.of(source.key(), changed(source, -amount), target.key(), changed(target, amount))));
            }
        });
    }

    private static String changed(Item account, int by) {
        return Long.toString(Long.parseLong(account.value()) + by);
    }

    private static void transact(Run run, int node, Map<String, Long> compared, Map<String, String> puts) {
        List<Comparison> compare = new ArrayList<>();
        compared.forEach((key, revision) -> compare.add(new Comparison.NumberIs(
                bytes(key), Comparison.Field.MOD_REVISION, Comparison.Relation.EQUAL, revision)));
        List<Operation> then = new ArrayList<>();
        puts.forEach(
                (key, value) -> then.add(new Operation.Put(bytes(key), bytes(value), "", Lifetime.FOREVER, Set.of())));
        then.add(new Operation.Add(bytes(Keys.COUNTER), 1, Lifetime.FOREVER));
        write(run, node, new Command.Transaction(compare, then, List.of()), done -> {
            long count =
                    done.succeeded() ? ((OperationResult.Added) done.results().get(puts.size())).value() : 0;
            return new Call.Transaction(compared, puts, done.succeeded(), count);
        });
    }

    private static void append(Run run, int node) {
        String value = run.name("item");
        Operation append = new Operation.Append(bytes(Keys.QUEUE), bytes(value), "", Lifetime.FOREVER);
        write(
                run,
                node,
                new Command.Transaction(List.of(), List.of(append), List.of()),
                done -> new Call.Append(Keys.QUEUE, value));
    }

    /** @param limit 0 deletes the whole queue in a large transaction, which is written in steps however short the queue is */
    private static void delete(Run run, int node, int limit) {
        Operation delete = new Operation.DeleteRange(KeyRange.ofPrefix(bytes(Keys.QUEUE)), limit, false);
        Command.Transaction transaction = new Command.Transaction(List.of(), List.of(delete), List.of());
        write(run, node, limit == 0 ? transaction.large(Long.MAX_VALUE) : transaction, done -> {
            long deleted = ((OperationResult.Deleted) done.results().get(0)).count();
            return new Call.Delete(Keys.QUEUE, limit == 0 ? Integer.MAX_VALUE : limit, (int) deleted);
        });
    }

    private static void write(
            Run run, int node, Command.Transaction transaction, Function<Outcome.Transacted, Call.Action> response) {
        long sent = run.now();
        run.once("transaction " + names(transaction), node, transaction, null)
                .thenAccept(outcome -> run.recordResponse(
                        node, response.apply((Outcome.Transacted) outcome), outcome.revision(), sent));
    }

    private static List<String> names(Command.Transaction transaction) {
        return transaction.then().stream()
                .map(operation -> operation.getClass().getSimpleName())
                .toList();
    }

    /** Lists a prefix page by page, each through the next node, at the revision of the first. */
    private static CompletableFuture<List<Item>> list(Run run, int node, String prefix, int page, boolean isStale) {
        long sent = run.now();
        ListRequest first =
                new ListRequest(KeyRange.ofPrefix(bytes(prefix)), 0, false, Detail.RECORD, Folding.NONE, page, 1 << 20);
        List<Item> items = new ArrayList<>();
        return pages(run, node, first, isStale, items).thenApply(revision -> {
            io.trivet.torture.client.ReadOptions options =
                    new io.trivet.torture.client.ReadOptions(isStale, 0, 0, null);
            run.recordResponse(node, new Call.Listing(prefix, options, 1, items), revision, sent);
            return items;
        });
    }

    private static CompletableFuture<Long> pages(
            Run run, int node, ListRequest request, boolean isStale, List<Item> items) {
        Consistency consistency = isStale ? Consistency.STALE : Consistency.LINEARIZABLE;
        ReadOptions options = new ReadOptions(consistency, null, request.revision(), 0, Duration.ofSeconds(1));
        return run.call(
                        "list of " + text(request.range().start()),
                        node,
                        at -> at.lists().list(request, options, at.client()))
                .thenCompose(response -> {
                    response.page().entries().forEach(entry -> items.add(item((ListResult.Item) entry)));
                    return response.page().rest() == null
                            ? CompletableFuture.completedFuture(response.page().revision())
                            : pages(
                                    run,
                                    (node + 1) % run.cluster().size(),
                                    request.rest(response.page()),
                                    isStale,
                                    items);
                });
    }

    private static Item item(ListResult.Item found) {
        return new Item(
                text(found.key()), text(found.record().value()), found.record().modRevision());
    }

    @Override
    public List<String> check(Run run) {
        return Replay.check(run.calls());
    }
}
