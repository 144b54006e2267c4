using Apache.Arrow.Types;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Finds duration columns. Parquet stores them as plain integers; pandas, pyarrow and Polars record the unit in an Arrow schema in the file's metadata.</summary>
internal static class ArrowDurations
{
    /// <summary>A second in nanoseconds.</summary>
    public const long Second = 1_000_000_000;

    /// <summary>The metadata key of the Arrow schema.</summary>
    public const string SchemaKey = "ARROW:schema";

    /// <summary>Returns the columns, with those that hold durations as numbers of seconds.</summary>
    public static List<ParquetColumn> Apply(string path, List<ParquetColumn> columns)
    {
        if (!columns.Exists(IsPlainInteger))
            return columns;

        using var reader = new ParquetSharp.Arrow.FileReader(path);
        var fields = reader.SchemaManifest;
        return
        [
            .. columns.Select(column =>
                IsPlainInteger(column)
                && fields.GetColumnField(column.Ordinal).Field.DataType is DurationType duration
                    ? AsSeconds(column, duration.Unit)
                    : column
            ),
        ];
    }

    /// <summary>Says in which unit a duration column is stored.</summary>
    public static string Describe(ParquetColumn column) =>
        $"'{column.Column.Name}' is a duration, in {(column.Column.Kind is ColumnKind.Integer ? UnitOf(column) : "seconds")}";

    /// <summary>Names the unit in the file.</summary>
    public static string UnitOf(ParquetColumn column) =>
        column.Type.Unit switch
        {
            Second => "seconds",
            1_000_000 => "milliseconds",
            1_000 => "microseconds",
            _ => "nanoseconds",
        };

    private static bool IsPlainInteger(ParquetColumn column) =>
        column is { Column.Kind: ColumnKind.Integer, Type.Coding: ParquetCoding.Plain };

    private static ParquetColumn AsSeconds(ParquetColumn column, TimeUnit unit) =>
        column with
        {
            Column = column.Column with { Kind = ColumnKind.Number },
            Type = new ParquetType(ColumnKind.Number, ParquetCoding.Duration)
            {
                Unit = unit switch
                {
                    TimeUnit.Second => Second,
                    TimeUnit.Millisecond => 1_000_000,
                    TimeUnit.Microsecond => 1_000,
                    _ => 1,
                },
            },
        };
}
