using System.Data.Common;

namespace OrleansMl.Connectors.Sql;

/// <summary>A column of a query, with the function that reads its non-null values.</summary>
internal sealed record SqlColumn(SqlType Type, Func<DbDataReader, int, SqlValue> Read)
{
    public string Name { get; init; } = "";

    public string TypeName { get; init; } = "";

    /// <summary>How the values are converted, if users might not expect it.</summary>
    public string? Note { get; init; }

    /// <summary>Whether a boolean column can hold other integers than 0 and 1, as MySQL's <c>tinyint(1)</c> can.</summary>
    public bool AllowsIntegers { get; init; }

    /// <summary>Whether the server pads the values with spaces, which it ignores in comparisons.</summary>
    public bool IsPadded { get; init; }

    public static SqlColumn Text { get; } =
        new(SqlType.Text, (reader, i) => SqlValue.Of(reader.GetString(i)));

    public static SqlColumn PaddedText { get; } = Text with { IsPadded = true };

    public static SqlColumn Binary { get; } =
        new(SqlType.Text, (reader, i) => SqlValue.Of(reader.GetFieldValue<byte[]>(i)))
        {
            Note = "was read as hexadecimal text",
        };

    public SqlColumn InUtc() => this with { Note = "was converted to UTC" };
}
