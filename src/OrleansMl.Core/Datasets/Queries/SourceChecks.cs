using OrleansMl.Contracts;
using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;

namespace OrleansMl.Core.Datasets.Queries;

/// <summary>Rejects options that an import through a connection would otherwise ignore.</summary>
public static class SourceChecks
{
    private const int MaxPrefixLength = 1_024;
    private const int MaxKeyColumns = 32;

    public static void CheckType(
        DatasetSource source,
        DatasetImportOptions options,
        ConnectionType type
    )
    {
        if (type is ConnectionType.S3 or ConnectionType.AzureBlob)
        {
            Require(
                source.Query is null,
                $"Connection '{source.Connection}' is a bucket: expected a prefix, got a query."
            );
            return;
        }

        Require(
            source.Query is not null,
            $"Connection '{source.Connection}' is a database: expected a query, got a prefix."
        );
        Require(
            options is { Format: null, Table: null, ClassNames: null, SkipBadImages: false },
            "Options for reading files, such as the format or the separator, do not apply to a query."
        );
    }

    internal static ImportSpec Check(ImportSpec import)
    {
        Require(
            import.ReadsSource(),
            "source: expected a connection with a query or a prefix, got none."
        );
        Require(
            !import.Options.Reuse,
            "reuse: does not apply to a connection, whose content can change. Use a sync instead."
        );
        Require(
            !import.Options.Append || import is { Sync: null, Source.Cursor: null },
            "append: cannot be combined with a sync or a cursor. A sync appends the new rows automatically."
        );
        if (import.Source is not { } source)
            return import;

        Require(
            ResourceName.IsValid(source.Connection),
            "connection: expected the name of a connection, not an address. See 'oml connection list'."
        );
        Require(
            source.Query is null != source.Prefix is null,
            "Expected either a query (for a database) or a prefix (for a bucket)."
        );
        if (source.Query is not { } query)
        {
            Require(
                source.Prefix!.Length <= MaxPrefixLength,
                $"prefix: expected at most {MaxPrefixLength} characters, got {source.Prefix.Length}."
            );
            Require(
                source is { Cursor: null, Key: null, Lookback: null },
                "cursor, key and lookback apply only to a query. A prefix is synced by its new objects."
            );
            return import;
        }

        Require(
            query.Length <= DatasetSource.MaxQueryLength,
            $"query: expected at most {DatasetSource.MaxQueryLength} characters, got {query.Length}. Use a view."
        );
        Require(
            query.Any(char.IsLetter) && !query.Contains('\0', StringComparison.Ordinal),
            "query: expected a SELECT statement, got an empty string or a NUL character."
        );
        Require(
            source.Cursor is not null || import.Sync is not SyncMode.Incremental,
            "cursor: a sync needs a column that grows as rows are added, such as an ID or a creation time. A full sync needs none."
        );
        Require(
            source is { Cursor: not null } or { Key: null, Lookback: null },
            "key and lookback require a cursor."
        );
        Require(
            source.Key is null or { Count: > 0 and <= MaxKeyColumns },
            $"key: expected 1 to {MaxKeyColumns} columns, got {source.Key?.Count}."
        );
        Require(
            source.Lookback is null or (> 0 and <= DatasetSource.MaxLookback),
            $"lookback: expected 1 to {DatasetSource.MaxLookback} rows, got {source.Lookback}."
        );
        return import;
    }

    private static void Require(bool condition, string message)
    {
        if (!condition)
            throw new InvalidInputException(message);
    }
}
