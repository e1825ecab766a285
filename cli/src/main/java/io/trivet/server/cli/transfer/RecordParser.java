package io.trivet.server.cli.transfer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Streams the records of a file, and checks that it is complete. They are on lines, as in an export; in an array, as Consul writes
 * them; or in the {@code kvs} of etcd's response. Jackson recognises UTF-8, UTF-16 and UTF-32, with a byte-order mark or without.
 *
 * <p>The end of a file can refute what came before it. So its records may be used only after {@link #read} has returned once.
 */
final class RecordParser {
    private static final String SOURCES =
            "; import reads the output of trivet export, consul kv export and etcdctl get -w json";

    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE) // the file is read again
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength((FileObject.MAX_VALUE_BYTES + 2) / 3 * 4) // in base64
                    .build())
            .build();

    /** Receives the records. */
    interface Receiver {
        /** @param source the record's object, for errors */
        void accept(FileRecord record, FileObject source) throws IOException, BadFileException;
    }

    private enum Container {
        NONE,
        ARRAY,
        RESPONSE
    }

    private final JsonParser parser;
    private final String name;
    private final FormatChoice formats;
    private final boolean isPart;
    private final Receiver receiver;

    /** etcd omits an empty value, and Consul writes null, as jq does for a missing field. Settled by a record with a value. */
    private final PendingRefusal keysOnly =
            new PendingRefusal("no record has a value, as after etcdctl get --keys-only."
                    + " If they are all empty, give each \"value\":\"\"");

    private long records;

    /** The records since the last line of an export; another export may follow one. */
    private long sinceEnd;

    /** Whether an export's last line is still to come. */
    private boolean lacksEnd;

    private boolean hasEmptyExport;

    /** The line of the last token that was read between records. */
    private int line = 1;

    /**
     * @param name the file's name, for messages
     * @param format the user's choice, if any
     * @param isPart whether records may be missing
     */
    RecordParser(InputStream in, String name, @Nullable Format format, boolean isPart, Receiver receiver)
            throws IOException {
        this.parser = JSON.createParser(in);
        this.name = name;
        this.formats = new FormatChoice(format);
        this.isPart = isPart;
        this.receiver = receiver;
    }

    /** Reads the file to its end. */
    void read() throws IOException, BadFileException {
        try {
            while (parser.nextToken() != null) {
                if (parser.isExpectedStartArrayToken()) {
                    array(Container.ARRAY);
                } else {
                    object(Container.NONE);
                }
            }
        } catch (StreamConstraintsException e) {
            throw wrongHere("a value has more than 16 MiB, or the JSON is nested too deeply");
        } catch (JsonProcessingException e) {
            boolean isTruncated = e.getOriginalMessage().startsWith("Unexpected end-of-input"); // not all have a type
            throw wrongHere(isTruncated ? truncated() : "this is no JSON: " + e.getOriginalMessage());
        } catch (CharConversionException e) {
            throw wrongHere("this is no JSON: " + e.getMessage());
        }
        checkEnd();
    }

    private void array(Container container) throws IOException, BadFileException {
        keysOnly.check();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            object(container);
        }
        keysOnly.check();
        formats.endArray();
    }

    private void object(Container container) throws IOException, BadFileException {
        line = parser.currentTokenLocation().getLineNr();
        // An array may have all its records on one line.
        FileObject object =
                new FileObject(place(line) + (container == Container.NONE ? "" : ", record " + (records + 1)));
        if (!parser.isExpectedStartObjectToken()) {
            throw object.wrong("this is no record" + SOURCES);
        }
        boolean isResponse = false;
        for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
            if (parser.nextToken() == JsonToken.START_ARRAY && field.equals("kvs") && container != Container.RESPONSE) {
                isResponse = true;
                array(Container.RESPONSE);
            } else {
                object.add(field, parser);
            }
        }
        if (object.has("problem")) {
            throw object.wrong("the list is incomplete: the cluster could not go on with it");
        } else if (object.isTrue("more") && !isPart) {
            throw object.wrong("the list has only the first records, as it has \"more\":true; get them without a limit."
                    + " --partial takes them all the same");
        } else if (container == Container.RESPONSE) {
            record(object, formats.inResponse(object), container);
        } else if (object.has("key") || object.has("key_base64")) {
            record(object, formats.of(object, container == Container.ARRAY), container);
        } else if (object.isTrue("end")) {
            endExport(object);
        } else if (!isResponse && !(object.has("header") && object.size() == 1)) { // that is etcd's empty range
            throw object.wrong("there is no key, and no list of records" + SOURCES);
        }
    }

    private void record(FileObject object, Format format, Container container) throws IOException, BadFileException {
        if (format != Format.TRIVET && object.has("value")) {
            keysOnly.settle();
        } else if (format != Format.TRIVET) {
            keysOnly.raise(object);
        }
        receiver.accept(object.toRecord(format), object);
        records++;
        sinceEnd += format == Format.TRIVET ? 1 : 0;
        lacksEnd |= format == Format.TRIVET && container == Container.NONE;
    }

    private void endExport(FileObject end) throws BadFileException {
        long count = end.has("count") ? (long) end.number("count") : -1;
        formats.endLines(count == sinceEnd);
        if (count != sinceEnd && !isPart) {
            throw end.wrong(
                    (count < 0 ? "the last line has no count" : "there should be " + count + " records before this")
                            + ", and there are " + sinceEnd + ". --partial takes them all the same");
        }
        hasEmptyExport |= count == 0;
        sinceEnd = 0;
        lacksEnd = false;
    }

    private void checkEnd() throws BadFileException {
        formats.endLines(false);
        keysOnly.check();
        if (records == 0 && !hasEmptyExport) {
            throw new BadFileException(name + " has no records");
        } else if (lacksEnd && !isPart) {
            throw new BadFileException(place(line) + ": " + truncated()
                    + ": an export has a last line with \"end\":true. --partial takes it without");
        }
    }

    private String truncated() {
        return "the file is truncated, after " + (records == 1 ? "1 record" : records + " records");
    }

    private String place(int number) {
        return name + ", line " + number;
    }

    private BadFileException wrongHere(String cause) {
        return new BadFileException(place(parser.currentLocation().getLineNr()) + ": " + cause);
    }
}
