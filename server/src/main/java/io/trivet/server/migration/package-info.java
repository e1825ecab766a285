/** What etcd has, in our terms and back: its file, its records and its accounts. Knows neither HTTP nor Raft. */
@NullMarked
package io.trivet.server.migration;

import org.jspecify.annotations.NullMarked;
