package io.trivet.statemachine.command;

import java.util.List;

/** One change to users or roles, or to whether authentication is on. Arrays are not copied. */
public sealed interface AccountChange {

    /** Writes what {@link #read} reads. */
    void write(ByteWriter out);

    /** Turns authentication on or off. While it is on, users are in effect, and a client's write needs a token. */
    record Enable(boolean isOn) implements AccountChange {
        private static final int KIND = 1;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).bool(isOn);
        }
    }

    /**
     * Creates a user, or replaces the one with this id.
     *
     * @param id the id of the token that represents the user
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

    /** Creates a role, or replaces its permissions. */
    record PutRole(Role role) implements AccountChange {
        private static final int KIND = 4;

        @Override
        public void write(ByteWriter out) {
            role.write(out.unsignedByte(KIND));
        }
    }

    /** Deletes a role, and removes it from all users. */
    record DeleteRole(String name) implements AccountChange {
        private static final int KIND = 5;

        @Override
        public void write(ByteWriter out) {
            out.unsignedByte(KIND).text(name);
        }
    }

    /**
     * The part of a token that makes it a user: a password, from which its secret is derived, and the roles that give
     * it permissions.
     *
     * @param salt gives equal passwords different secrets; empty for a user without a password. From the sixth release
     *     on it is the password's bcrypt hash, as etcd keeps it
     * @param rounds how often the password is hashed; 0 for a password from etcd that has not been used yet, so that
     *     its secret is unknown
     * @param roles the names of its roles, sorted
     */
    record Login(byte[] salt, int rounds, List<String> roles) {

        /** Whether the user may do everything. */
        public boolean isRoot() {
            return roles.contains(Role.ROOT);
        }

        public boolean hasPassword() {
            return salt.length > 0;
        }

        /** Whether only the password's bcrypt hash is known. */
        public boolean awaitsFirstUse() {
            return hasPassword() && rounds == 0;
        }

        /** Returns a copy with other roles. */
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
     * A named set of permissions for users.
     *
     * @param version the index of the log entry that last changed it; 0 in the command that changes it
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
            return new Role(in.text(), in.list(Permission.MIN_BYTES, Permission::read), in.counter());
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
