using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets.Lakes;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Lakes.Delta;

/// <summary>A table's protocol and metadata.</summary>
internal sealed class DeltaSchema
{
    private const int MaxReaderVersion = 3;

    // Variant and geospatial columns are skipped with a note, like structs.
    private static readonly string[] ReaderFeatures =
    [
        "columnMapping",
        "deletionVectors",
        "geospatial",
        "timestampNtz",
        "typeWidening",
        "typeWidening-preview",
        "v2Checkpoint",
        "vacuumProtocolCheck",
        "variantShredding",
        "variantShredding-preview",
        "variantType",
        "variantType-preview",
    ];

    /// <exception cref="InvalidInputException">The table needs something that this reader lacks.</exception>
    public DeltaSchema(string table, JsonElement protocol, JsonElement metadata)
    {
        var version = protocol.Require("minReaderVersion").GetInt32();
        if (version is < 1 or > MaxReaderVersion)
            throw Unsupported(
                Invariant($"reader version {version}; versions 1 to {MaxReaderVersion} are")
            );
        if (protocol.FindTexts("readerFeatures").Except(ReaderFeatures).ToList() is [_, ..] unknown)
            throw Unsupported(
                $"the reader feature {string.Join(" and ", unknown.Select(name => $"'{name}'"))}; only {string.Join(", ", ReaderFeatures)} are"
            );
        if (metadata.Find("format")?.Find("provider")?.GetString() is { } format and not "parquet")
            throw Unsupported($"the file format '{format}'; only Parquet files are");

        var mode = metadata
            .Find("configuration")
            ?.ToMap()
            .GetValueOrDefault("delta.columnMapping.mode")
            ?.ToLowerInvariant();
        if (mode is not (null or "none" or "name" or "id"))
            throw Unsupported($"the column mapping mode '{mode}'; only name and id are");

        // Without the protocol's support, the property has no effect. Some writers declare that support only for writers.
        var hasMapping =
            version == 2
            || protocol.FindTexts("readerFeatures").Contains("columnMapping")
            || protocol.FindTexts("writerFeatures").Contains("columnMapping");
        Id = metadata.Find("id")?.GetString() ?? "";
        var schema = JsonElement.Parse(metadata.RequireText("schemaString"));
        Fields =
        [
            .. schema
                .Require("fields")
                .EnumerateArray()
                .Select(field => ParseField(field, hasMapping ? mode : null)),
        ];
        if (Fields.CountBy(field => field.Name).Any(name => name.Value > 1))
            throw new InvalidDataException("the schema has a column twice");

        Partitions =
        [
            .. metadata
                .FindTexts("partitionColumns")
                .Distinct()
                .Select(name =>
                    Fields.FirstOrDefault(field =>
                        field.Name.Equals(name, StringComparison.OrdinalIgnoreCase)
                    )
                    ?? throw new InvalidDataException(
                        $"the partition column '{name}' is not in the schema"
                    )
                ),
        ];

        InvalidInputException Unsupported(string need) =>
            new(
                $"The Delta Lake table '{table}' needs {need} supported. Export the table as plain Parquet, and import that."
            );
    }

    /// <summary>Changes when the table is created again.</summary>
    public string Id { get; }

    public IReadOnlyList<DeltaField> Fields { get; }

    public IReadOnlyList<DeltaField> Partitions { get; }

    private static DeltaField ParseField(JsonElement field, string? mode)
    {
        var name = field.RequireText("name");
        var type = NameOf(field.Require("type"));
        if (mode is null or "none")
            return new DeltaField(name, name, type);

        var mapping = field.Require("metadata");
        return new DeltaField(name, mapping.RequireText("delta.columnMapping.physicalName"), type)
        {
            Id = mode is "id" ? mapping.Require("delta.columnMapping.id").GetInt32() : null,
        };
    }

    private static string NameOf(JsonElement type) =>
        type.ValueKind is JsonValueKind.String ? type.GetString()!
        : type.RequireText("type") is "array" ? NameOf(type.Require("elementType")) + "[]"
        : type.RequireText("type");
}
