using System.Text.Json;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>A named RangeIndex. pandas stores it as three numbers in the file's metadata instead of as a column.</summary>
internal sealed record PandasRangeIndex(string Name, long Start, long Stop, long Step)
{
    /// <summary>The number of values. It differs from the file's rows if another tool filtered them and kept the metadata.</summary>
    public Int128 Length => Step == 0 ? 0 : ((Int128)Stop - Start + Step - Math.Sign(Step)) / Step;

    /// <summary>Returns the index that a file's metadata describes, or null.</summary>
    public static PandasRangeIndex? Find(IReadOnlyDictionary<string, string> metadata)
    {
        if (!metadata.TryGetValue("pandas", out var json))
            return null;

        try
        {
            using var document = JsonDocument.Parse(json);
            var indexes = document.RootElement.GetProperty("index_columns");
            if (indexes.GetArrayLength() != 1 || indexes[0].ValueKind is not JsonValueKind.Object)
                return null;

            var index = indexes[0];
            return
                index.GetProperty("kind").ValueEquals("range")
                && index.GetProperty("name").ToString() is { Length: > 0 } name
                ? new PandasRangeIndex(
                    name,
                    index.GetProperty("start").GetInt64(),
                    index.GetProperty("stop").GetInt64(),
                    index.GetProperty("step").GetInt64()
                )
                : null;
        }
        catch (Exception error)
            when (error
                    is JsonException
                        or KeyNotFoundException
                        or InvalidOperationException
                        or FormatException
            )
        {
            // Another tool's metadata under this key describes no index; the stored columns are still valid.
            return null;
        }
    }

    public long ValueAt(long row) => Start + (row * Step);

    public ParquetColumn ToColumn() =>
        new(
            new DatasetColumn { Name = Name, Kind = ColumnKind.Integer },
            Ordinal: -1,
            new ParquetType(ColumnKind.Integer),
            MaxDefinitionLevel: 0
        )
        {
            Range = this,
        };
}
