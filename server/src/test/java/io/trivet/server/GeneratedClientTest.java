package io.trivet.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates clients from {@code /openapi.json} with the commands of docs/http-api.md, and runs its programs and harder ones. The
 * commands download the generator and the TypeScript compiler.
 */
@Tag("release:api")
class GeneratedClientTest {
    private static final String ADDRESS = "127.0.0.1:8001";
    private static final String TOKEN = "a-secret-of-32-characters-or-more";

    /** Where {@code .ci/install python} puts a Python with the client's packages. */
    private static final String PYTHON = "/opt/trivet-python/bin";

    /** In the store's order. */
    private static final String ODD_KEYS = """
            [" a b ", "$&", "%2F%", "../a", "/a//b/", "a", "a#1", "a+b", "a/../b", "a;b", "a?x=1&y", "a\\\\b", "{key}", "\\u00e4\\u20ac"]""";

    private static final String JAVASCRIPT = """
            import assert from 'node:assert/strict'
            import * as trivet from './trivet/index.js'

            const config = new trivet.Configuration({ basePath: 'http://127.0.0.1:8001', accessToken: 'TOKEN' })
            const [records, texts, locks, leases, transactions] =
              ['Records', 'Text', 'Locks', 'Leases', 'Transactions'].map(name => new trivet[`${name}Api`](config))
            const read = async key => Buffer.from(await (await records.getRecord({ key })).arrayBuffer())
            const problem = call => call.then(() => assert.fail('it succeeded'), error => error.response.json())
            const list = async () => (await records.listRecords()).items.map(item => [item.key, item.value])

            const keys = ODD_KEYS
            for (const key of keys) await records.putRecord({ key, body: key })
            for (const key of ['.', '..']) {
              for (const call of ['putRecord', 'getRecord', 'deleteRecord', 'appendRecord']) {
                await assert.rejects(records[call]({ key, body: 'v' }), trivet.ResponseError, `${call} ${key}`)
              }
            }
            assert.deepEqual(await list(), keys.map(key => [key, key]))
            for (const key of keys) {
              assert.equal(String(await read(key)), key)
              assert.equal((await texts.getText({ key })).message, key)
              await records.deleteRecord({ key })
            }
            assert.deepEqual(await list(), [])

            const bytes = Buffer.from(Array.from({ length: 256 }, (_, i) => i))
            for (const body of ['hello', '', '{"a": 1}', bytes, new Uint8Array(bytes), new Blob([bytes])]) {
              await records.putRecord({ key: 'v', body })
              assert.deepEqual(await read('v'), typeof body === 'string' ? Buffer.from(body) : bytes)
            }
            await assert.rejects(records.putRecord({ key: 'v', value: 'not the body' }), trivet.RequiredError)
            const etag = (await records.getRecordRaw({ key: 'v' })).raw.headers.get('ETag')
            await records.putRecord({ key: 'v', body: 'next', ifMatch: etag })
            assert.equal((await problem(records.putRecord({ key: 'v', body: 'late', ifMatch: etag }))).code, 'precondition_failed')
            assert.equal((await problem(records.getRecord({ key: 'none' }))).code, 'key_not_found')

            const transaction = {
              compare: [{ key: '..', exists: false, mod_revision: 0, version: { lt: 1 } }],
              then: [
                { op: 'put', key: '..', value_base64: bytes.toString('base64'), content_type: 'image/png' },
                { op: 'add', key: 'n', by: 2 ** 40 },
                { op: 'append', prefix: 'jobs/', value: 'job' },
                { op: 'list', prefix: 'jobs/' },
                { op: 'delete', key: 'v' },
                { op: 'get', key: 'v' },
              ],
              else: [{ op: 'get', key: '..' }],
            }
            const { succeeded, results: [put, add, append, listed, deleted, got] } = await transactions.transact({ transaction })
            assert.deepEqual(
              [succeeded, put.created, add.value, listed.items[0].key, deleted.deleted, got.record],
              [true, true, 2 ** 40, append.key, 1, null])
            const { record } = (await transactions.transact({ transaction })).results[0]
            assert.deepEqual([record.value_base64, record.content_type], [bytes.toString('base64'), 'image/png'])
            const misspelt = { then: [{ op: 'put', key: 'v', value: '', tll: '1s' }] }
            assert.equal((await problem(transactions.transact({ transaction: misspelt }))).status, 400)

            const key = 'locks/a#1'
            const lockRequest = { ttl: '1h', value: 'ann' }
            const { token, ...lock } = await locks.lock({ key, lockRequest })
            assert.equal(lock.key, key)
            assert.equal((await problem(locks.lock({ key, lockRequest }))).holder.token, token)
            assert.equal((await locks.renewLock({ key, token })).token, token)
            const fenced = { key: 'v', body: 'fenced', kvLock: `${encodeURIComponent(key)};token=${token}` }
            await records.putRecord(fenced)
            await locks.unlock({ key, token })
            assert.equal((await problem(records.putRecord(fenced))).code, 'lock_lost')

            const { id } = await leases.grantLease({ ttl: { ttl: '1h' } })
            await records.putRecord({ key: 'leased', body: 'v', kvLease: id })
            await leases.keepLeaseAlive({ id })
            assert.deepEqual((await leases.getLease({ id })).keys, ['leased'])
            const ifNoneMatch = (await records.getRecordRaw({ key: 'leased' })).raw.headers.get('ETag')
            const polled = problem(records.getRecord({ key: 'leased', ifNoneMatch, wait: '60s' }))
            await leases.endLease({ id })
            assert.equal((await polled).code, 'key_not_found')
            """;

    /** The types have the names that are sent. */
    private static final String TYPESCRIPT = """
            import type { Transaction } from './trivet/index.js'

            export const transaction: Transaction = {
              compare: [{ key: 'a', exists: true, mod_revision: { ge: 1 } }],
              else: [{ op: 'list', prefix: 'a', keys_only: true }],
            }
            """;

    private static final String PYTHON_PROGRAM = """
            import base64
            from urllib.parse import quote
            from pydantic import ValidationError
            from trivet import *

            client = ApiClient(Configuration(host='http://127.0.0.1:8001', retries=0, access_token='TOKEN'))
            records, texts, locks, leases = RecordsApi(client), TextApi(client), LocksApi(client), LeasesApi(client)
            transact = TransactionsApi(client).transact

            def problem(call, *arguments, **named):
                try:
                    call(*arguments, **named)
                except ApiException as error:
                    return error.data
                raise AssertionError(f'it succeeded: {call} {arguments}')

            def listing():
                return [(item.key, item.value) for item in records.list_records().items]

            keys = ODD_KEYS
            for key in keys:
                records.put_record(key, key.encode())
            for key in '.', '..':
                problem(records.put_record, key, b'v')
                problem(records.append_record, key, b'v')
                problem(records.get_record, key)
                problem(records.delete_record, key)
            assert listing() == [(key, key) for key in keys], listing()
            for key in keys:
                assert records.get_record(key).decode() == texts.get_text(key).message == key, key
                records.delete_record(key)
            assert listing() == []

            data = bytes(range(256))
            for body in b'hello', b'', b'{"a": 1}', data:
                records.put_record('v', body)
                assert records.get_record('v') == body, body
            etag = records.get_record_with_http_info('v')[2]['ETag']
            records.put_record('v', b'next', if_match=etag)
            late = problem(records.put_record, 'v', b'late', if_match=etag)
            assert (late.code, late.outcome) == ('precondition_failed', 'not_applied'), late
            assert problem(records.get_record, 'none').code == 'key_not_found'

            encoded = base64.b64encode(data).decode()
            transaction = Transaction(
                compare=[Comparison(key='..', exists=False, version=NumberComparison(NumberBounds(lt=1)))],
                then=[Operation(operation) for operation in (
                    Put(op='put', key='..', value_base64=encoded, content_type='image/png'),
                    Add(op='add', key='n', by=2 ** 40),
                    Append(op='append', prefix='jobs/', value='job'),
                    ListRange(op='list', prefix='jobs/'),
                    Delete(op='delete', key='v'),
                    Get(op='get', key='v'))],
                var_else=[Operation(Get(op='get', key='..'))])
            put, add, append, listed, deleted, got = (result.actual_instance for result in transact(transaction).results)
            assert (put.created, add.value, listed.items[0].key, deleted.deleted, got.record) == (True, 2 ** 40, append.key, 1, None)
            record = transact(transaction).results[0].actual_instance.record
            assert (record.value_base64, record.content_type) == (encoded, 'image/png'), record
            assert not transact(Transaction(compare=[Comparison(key='..', mod_revision=NumberComparison(0))])).succeeded
            try:
                Transaction(comapre=[Comparison(key='..', exists=False)])
                raise AssertionError('a misspelt guard is dropped')
            except ValidationError:
                pass
            assert problem(transact, {'compare': [{'key': '..', 'exists': True, 'version': {'gt': 9}}]}).status == 400

            key = 'locks/a#1'
            request = LockRequest(ttl='1h', value='bob')
            lock = locks.lock(key, request)
            assert lock.key == key
            assert problem(locks.lock, key, request).holder.token == lock.token
            assert locks.renew_lock(key=key, token=lock.token).token == lock.token
            fence = f'{quote(key)};token={lock.token}'
            records.put_record('v', b'fenced', kv_lock=fence)
            locks.unlock(key=key, token=lock.token)
            assert problem(records.put_record, 'v', b'late', kv_lock=fence).code == 'lock_lost'

            lease = leases.grant_lease(Ttl(ttl='1h')).id
            records.put_record('leased', b'v', kv_lease=lease)
            leases.keep_lease_alive(lease)
            assert leases.get_lease(lease).keys == ['leased']
            assert len(ClusterApi(client).get_cluster().members) == 1
            """;

    @TempDir
    private Path directory;

    @Test
    void when_theClientForJavaScriptIsGenerated_then_itKeepsBytesKeysTransactionsAndLocks() throws Exception {
        Files.writeString(directory.resolve("package.json"), "{\"type\":\"module\"}");
        followManual("JavaScript", "js", "program.js");
        runWithTokens("node", "harder.js", JAVASCRIPT);

        Files.writeString(directory.resolve("typed.ts"), TYPESCRIPT);
        run(blocks(section("### JavaScript"), "sh")
                .lines()
                .filter(line -> line.contains(" tsc "))
                .findFirst()
                .orElseThrow()
                .replace("trivet/index.ts", "typed.ts"));
    }

    @Test
    void when_theClientForPythonIsGenerated_then_itKeepsBytesKeysTransactionsAndLocks() throws Exception {
        assumeTrue(Files.isDirectory(Path.of(PYTHON)), "run .ci/install");
        followManual("Python", "python", "program.py");
        runWithTokens("python3", "harder.py", PYTHON_PROGRAM);
    }

    private void followManual(String heading, String language, String file) throws Exception {
        run(blocks(section("## Generated clients"), "sh"));
        String section = section("### " + heading);
        try (TestNode node = TestNode.ready(directory.resolve("open"))) {
            Files.writeString(directory.resolve(file), at(node, blocks(section, language)));
            assertEquals(blocks(section, "text"), run(at(node, blocks(section, "sh"))));
        }
    }

    private void runWithTokens(String interpreter, String file, String program) throws Exception {
        try (TestNode node = TestNode.ready(directory.resolve("closed"), "auth.root_token=" + TOKEN)) {
            Files.writeString(
                    directory.resolve(file),
                    at(node, program).replace("TOKEN", TOKEN).replace("ODD_KEYS", ODD_KEYS));
            run(interpreter + " " + file);
        }
    }

    private static String at(TestNode node, String text) {
        return text.replace(ADDRESS, "127.0.0.1:" + node.port());
    }

    /** The manual from a heading up to the next one. */
    private static String section(String heading) throws IOException {
        String manual = Files.readString(Path.of("..", "docs", "http-api.md"));
        return manual.substring(manual.indexOf(heading)).split("\n##", 2)[0];
    }

    private static String blocks(String section, String language) {
        String blocks = Pattern.compile("^```" + language + "\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL)
                .matcher(section)
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
        assertFalse(blocks.isEmpty(), () -> "no block of " + language + " in " + section);
        return blocks;
    }

    /** Returns the standard output of commands, all of which must succeed. */
    private String run(String commands) throws Exception {
        Path output = directory.resolve("output.txt");
        Path errors = directory.resolve("errors.txt");
        ProcessBuilder shell = new ProcessBuilder("sh", "-e", "-c", commands)
                .directory(directory.toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        shell.environment().merge("PATH", PYTHON, (path, first) -> first + File.pathSeparator + path);
        Process process = shell.start();
        try {
            assertEquals(0, process.waitFor(), commands + "\n" + Files.readString(output) + Files.readString(errors));
        } finally {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
        }
        return Files.readString(output);
    }
}
