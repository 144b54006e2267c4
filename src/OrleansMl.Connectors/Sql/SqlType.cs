namespace OrleansMl.Connectors.Sql;

internal enum SqlType
{
    Integer,

    /// <summary>An integer of any size, as digits.</summary>
    BigInteger,

    /// <summary>A decimal of any precision, as digits.</summary>
    Decimal,
    Float,

    /// <summary>An integer, because MySQL's booleans can hold other values than 0 and 1.</summary>
    Boolean,

    /// <summary>Microseconds since 1970, in UTC if the column has a time zone.</summary>
    Timestamp,
    Text,
}
