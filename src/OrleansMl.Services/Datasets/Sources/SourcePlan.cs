using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Queries;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Erasure;

namespace OrleansMl.Services.Datasets.Sources;

/// <summary>A request, completed with what the dataset remembers.</summary>
/// <param name="Source">The source to read.</param>
/// <param name="Options">The request's options on top of the remembered ones.</param>
/// <param name="Parent">The version to append to; null to replace the rows.</param>
/// <param name="Previous">The position to resume from; null to read everything.</param>
internal sealed record SourcePlan(
    DatasetSource Source,
    DatasetImportOptions Options,
    DatasetManifest? Parent,
    DatasetSync? Previous
)
{
    /// <summary>The encoding of a sync. It does not apply to files that are UTF-8, because the caller does not choose the files.</summary>
    public string? DatasetEncoding { get; private init; }

    /// <summary>The dataset itself remembers how it treats personal data.</summary>
    public DatasetImportOptions OptionsToRemember =>
        Options with
        {
            CommandId = null,
            PersonalData = null,
            PersonalColumns = null,
        };

    /// <summary>An unchanged split policy is taken from the parent, which also has its boundaries.</summary>
    public DatasetImportOptions OptionsToApply =>
        Options with
        {
            Splits = Options.Splits == Previous?.Options.Splits ? null : Options.Splits,
            Table =
                DatasetEncoding is not null && Options.Table is { } table
                    ? table with
                    {
                        Encoding = null,
                    }
                    : Options.Table,
        };

    public string Description =>
        $"{Source.Connection}: {Source.Prefix ?? string.Join(' ', Source.Query!.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))}";

    public static SourcePlan Create(ImportSpec import, SyncStart start, ErasedValues? erased)
    {
        var name = import.Dataset;
        if (start.IsPrivate && (import.Sync is not null || import.Source?.Cursor is not null))
            throw new InvalidInputException(
                $"Dataset '{name}' is private, so it cannot be synced: a sync reveals whether rows were added. Import the source without a cursor instead."
            );

        if (import.Sync is null)
        {
            var parent = import.Options.Append
                ? start.Latest
                    ?? throw new NotFoundException(
                        $"Dataset '{name}' has no version to append to: import it first."
                    )
                : null;
            return new SourcePlan(import.Source!, import.Options, parent, Previous: null);
        }

        var source = ResolveSource(import, start.Sync);
        var recorded = SourceEraser.Redact(erased?.Everywhere, source);
        var last = start.Sync is null ? null : SourceEraser.Redact(erased?.Everywhere, start.Sync);
        var options = Merge(import.Options, recorded, last);
        var encoding = options.Table?.Encoding ?? start.Latest?.Form?.Encoding;
        if (import.Sync is SyncMode.Full || start.Latest is null)
            return new SourcePlan(
                source,
                options with
                {
                    Splits = options.Splits ?? InheritSplits(start.Latest),
                },
                Parent: null,
                Previous: null
            )
            {
                DatasetEncoding = encoding,
            };

        if (last is not { } previous)
            throw new ConflictException(
                $"Dataset version {name}@{start.LastVersion} was not created by a sync, so it is not known which rows are new. Run a full sync (--full), which replaces the dataset's rows."
            );

        if (
            start
                .Latest.Shards.GetRuns()
                .Any(run => run.GetImportVersion() <= previous.ReplacedVersion)
        )
            throw new ConflictException(
                $"The last full sync of dataset '{name}' was blocked, so it is not known which rows are new to {start.Latest.Id}. Unblock its version, or run a full sync (--full)."
            );

        if (FindChange(previous.From, recorded) is { } change)
            throw new ConflictException(
                $"Dataset '{name}' was synced with a different {change}, so it is not known which rows are new. Run a full sync (--full), which replaces the dataset's rows."
            );

        return new SourcePlan(
            source with
            {
                Lookback = source.Lookback ?? previous.From.Lookback,
            },
            options,
            start.Latest,
            previous
        )
        {
            DatasetEncoding = encoding,
        };
    }

    private static DatasetSource ResolveSource(ImportSpec import, DatasetSync? last)
    {
        var name = import.Dataset;
        var source = import.Source
            ?? last?.From
            ?? throw new InvalidInputException(
                $"Dataset '{name}' has no source to sync with. Specify a connection, and either a query with a cursor or a prefix."
            );
        if (source is { Query: not null, Cursor: null } && import.Sync is SyncMode.Incremental)
            throw new InvalidInputException(
                $"Dataset '{name}' was synced without a cursor, so it is not known which rows are new. Run a full sync (--full)."
            );

        // A redacted query would select other rows.
        if (
            last is { IsRedacted: true }
            && (source.Query, source.Prefix) == (last.From.Query, last.From.Prefix)
        )
            throw new ConflictException(
                $"The stored query or prefix of dataset '{name}' was redacted, because it contained an erased value. Specify the source again, with --full if you change it."
            );

        return source;
    }

    // Splits that were given by file names do not apply to another source.
    private static SplitPolicy? InheritSplits(DatasetManifest? latest) =>
        latest?.Splits is { } splits and not { Kind: SplitKind.Given, Column: null }
            ? splits with
            {
                TrainUntil = null,
                ValidationUntil = null,
            }
            : null;

    private static string? FindChange(DatasetSource before, DatasetSource now) =>
        now switch
        {
            _ when now.Connection != before.Connection => "connection",
            _ when now.Query?.Trim() != before.Query?.Trim() => "query",
            _ when now.Prefix != before.Prefix => "prefix",
            _ when now.Cursor != before.Cursor => "cursor",
            _ when !(now.Key ?? []).SequenceEqual(before.Key ?? []) => "key",
            _ => null,
        };

    // The error about invalid bytes asks for the encoding alone, which must not reset the other options.
    private static TableOptions? Merge(TableOptions? given, TableOptions? remembered) =>
        given is { Encoding: { } encoding } && given == new TableOptions { Encoding = encoding }
            ? (remembered ?? given) with
            {
                Encoding = encoding,
            }
            : given ?? remembered;

    private static DatasetImportOptions Merge(
        DatasetImportOptions given,
        DatasetSource source,
        DatasetSync? last
    )
    {
        if (last is not { Options: var remembered })
            return given;

        // Other rows may have other columns, but losing a split by time or group would leak data into the test split.
        given = given with { Splits = given.Splits ?? remembered.Splits };
        if ((source.Query?.Trim(), source.Prefix) != (last.From.Query?.Trim(), last.From.Prefix))
            return given;

        return given with
        {
            Format = given.Format ?? remembered.Format,
            Table = Merge(given.Table, remembered.Table),
            ClassNames = given.ClassNames ?? remembered.ClassNames,
            SkipBadImages = given.SkipBadImages || remembered.SkipBadImages,
            ColumnKinds = given
                .ColumnKinds?.UnionBy(remembered.ColumnKinds ?? given.ColumnKinds, kind => kind.Key)
                .ToDictionary()
                ?? remembered.ColumnKinds,
        };
    }
}
