/** Reports with drawings, as single HTML files. */
@NullMarked
package io.trivet.torture.report;

import org.jspecify.annotations.NullMarked;
