using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables.Cells;
using ParquetSharp;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Keeps what Parquet types cannot express in an exported file's metadata: the shape of images and the spelling of booleans.</summary>
internal static class ColumnMetadata
{
    private const string Key = "orleansml.columns";

    public static Dictionary<string, string> Write(IReadOnlyList<DatasetColumn> schema)
    {
        var columns = schema
            .Where(column => column.Kind is ColumnKind.Image || column.TruthWords.Count > 0)
            .Select(column => column with { Feature = null })
            .ToArray();
        Dictionary<string, string> metadata = new()
        {
            [Key] = JsonSerializer.Serialize(columns, ContractsJson.Options),
        };
        if (DatasetSchemas.HasImageFiles(schema))
            metadata[HuggingFaceFeatures.Key] = HuggingFaceFeatures.Write(schema);
        return metadata;
    }

    /// <summary>Returns the described columns that match the file's own types. Another tool may have changed the file and kept its metadata.</summary>
    public static Dictionary<int, ParquetColumn> Read(
        SchemaDescriptor schema,
        IReadOnlyDictionary<string, string> metadata,
        DataOptions limits
    )
    {
        Dictionary<int, ParquetColumn> found = [];
        foreach (var column in Parse(metadata.GetValueOrDefault(Key)))
        {
            if (column?.Name is null || schema.ColumnIndex(column.Name) is not (>= 0 and var i))
                continue;

            var stored = schema.Column(i);
            var plain = new DatasetColumn { Name = column.Name, Kind = column.Kind };
            if (IsImage(column, stored, limits))
                Add(plain with { Shape = column.Shape });
            else if (IsSpelledBoolean(column, stored))
                Add(plain with { TruthWords = column.TruthWords });

            void Add(DatasetColumn described) =>
                found[i] = new(described, i, new(described.Kind), stored.MaxDefinitionLevel);
        }
        return found;
    }

    private static bool IsImage(
        DatasetColumn column,
        ColumnDescriptor stored,
        DataOptions limits
    ) =>
        column
            is {
                Kind: ColumnKind.Image,
                Shape: [> 0 and var height, > 0 and var width, > 0 and var channels]
            }
        && stored is { PhysicalType: PhysicalType.FixedLenByteArray, MaxDefinitionLevel: 0 }
        && (double)height * width * channels == stored.TypeLength
        && stored.TypeLength <= limits.MaxBytesPerValue;

    private static bool IsSpelledBoolean(DatasetColumn column, ColumnDescriptor stored) =>
        column is { Kind: ColumnKind.Boolean, TruthWords: [{ } no, { } yes] }
        && stored is { PhysicalType: PhysicalType.Boolean, MaxRepetitionLevel: 0 }
        && BooleanWords.Of(no, yes)?.True == yes;

    private static DatasetColumn?[] Parse(string? json)
    {
        try
        {
            return JsonSerializer.Deserialize<DatasetColumn?[]>(json ?? "[]", ContractsJson.Options)
                ?? [];
        }
        catch (JsonException)
        {
            // The file is then read by its Parquet types alone, and the import reports any column that it leaves out.
            return [];
        }
    }
}
