package io.trivet.statemachine.command;

import java.util.List;

/** One change of users and roles, or of whether they count. Arrays are not copied. */
public sealed interface AccountChange {

    /** Writes what {@link #read} reads. */
    void write(ByteWriter out);

    /**
     * Turns authentication on or off. While it is on, users count, and a write of a client needs a token.
     */
    record Enable(boolean isOn) implements AccountChange {
        private static final int KIND = 1;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bool(isOn);
        }
    }

    /**
     * Makes a user, or changes the one with this id.
     *
     * @param id of the token that the user is
     * @param hash SHA-256 of its secret
     */
    record PutUser(String id, String name, byte[] hash, Login login) implements AccountChange {
        private static final int KIND = 2;

        @Override
        public void write(ByteWriter out) {
            login.write(out.unsignedByte(KIND).text(id).text(name).bytes(hash));
        }
    }

    record DeleteUser(String id) implements AccountChange {
        private static final int KIND = 3;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).text(id);
        }
    }

    /** Makes a role, or gives it other permissions. */
    record PutRole(Role role) implements AccountChange {
        private static final int KIND = 4;

        @Override
        public void write(ByteWriter out) {
            role.write(out.unsignedByte(KIND));
        }
    }

    /** Deletes a role, and takes it from all users. */
    record DeleteRole(String name) implements AccountChange {
        private static final int KIND = 5;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).text(name);
        }
    }

    /**
     * What a token has that is a user: a password, from which its secret follows, and roles, which say what it allows.
     *
     * @param salt makes equal passwords have different secrets; empty for a user without a password. From the sixth release on it is the
     *     password's bcrypt hash, as etcd keeps it
     * @param rounds how often the password is hashed; 0 for one from etcd that was not used yet, so that its secret is not known
     * @param roles their names, sorted
     */
    record Login(byte[] salt, int rounds, List<String> roles) {

        /** Whether the user may do everything. */
        public boolean isRoot() {
            return roles.contains(Role.ROOT);
        }

        public boolean hasPassword() {
            return salt.length > 0;
        }

        /** Whether only its bcrypt hash is known. */
        public boolean awaitsFirstUse() {
            return hasPassword() && rounds == 0;
        }

        /** The same user with other roles. */
        public Login with(List<String> others) {
            return new Login(salt, rounds, others);
        }

        /** Writes what {@link #read} reads. */
        public void write(ByteWriter out) {
            out.bytes(salt).count(rounds).list(roles, (role, to) -> to.text(role));
        }

        public static Login read(ByteReader in) {
            return new Login(in.bytes(), in.size(), in.list(Integer.BYTES, ByteReader::text));
        }
    }

    /**
     * Permissions with a name, for users.
     *
     * @param version the index of the log entry that has changed it last; 0 in the command that does
     */
    record Role(String name, List<Permission> allow, long version) {
        /** The role that allows everything, whatever its permissions are. */
        public static final String ROOT = "root";

        private static final int VERSION = 1;

        /** Writes what {@link #read} reads. */
        public void write(ByteWriter out) {
            out.unsignedByte(VERSION).text(name).list(allow, Permission::write).number(version);
        }

        /** @throws StoreException when the bytes are of a newer format or malformed */
        public static Role read(ByteReader in) {
            in.version(VERSION);
            return new Role(in.text(), in.list(Permission.LEAST_BYTES, Permission::read), in.counter());
        }
    }

    static AccountChange read(ByteReader in) {
        int kind = in.unsignedByte();
        return switch (kind) {
            case Enable.KIND -> new Enable(in.bool());
            case PutUser.KIND -> new PutUser(in.text(), in.text(), in.bytes(), Login.read(in));
            case DeleteUser.KIND -> new DeleteUser(in.text());
            case PutRole.KIND -> new PutRole(Role.read(in));
            case DeleteRole.KIND -> new DeleteRole(in.text());
            default -> throw in.malformed("a change of accounts of kind " + kind);
        };
    }
}
