package orleansml.device

/**
 * A row, from column name to value: a number, boolean, string, enum constant or date, a list or array of them, a
 * [Tensor] or a [DecodedImage]. A missing value is null or absent.
 */
public typealias Example = Map<String, Any?>
