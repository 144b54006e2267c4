using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Features.Inputs;

/// <summary>Joins a table's rows with a model's features, as <see cref="TableJoinPlanner"/> planned it.</summary>
internal sealed class TableJoin : IFeatureJoin
{
    public required IReadOnlyList<DatasetColumn> Read { get; init; }

    public required IReadOnlyList<DatasetColumn> Features { get; init; }

    public required IReadOnlyList<string> Sources { get; init; }

    public required int MaxRows { get; init; }

    /// <summary>The views to read.</summary>
    public required IReadOnlyList<ViewLookup> Lookups { get; init; }

    /// <summary>For each feature column that the table has itself, its place in <see cref="Read"/>.</summary>
    public required IReadOnlyDictionary<string, int> Present { get; init; }

    /// <summary>For each key of the model's views that the table has, its place in <see cref="Read"/>.</summary>
    public required IReadOnlyDictionary<string, int> Keys { get; init; }

    /// <summary>The model's time column; null: it has none.</summary>
    public required string? TimeColumn { get; init; }

    /// <summary>The place of the time column in <see cref="Read"/>; null: the table does not have it.</summary>
    public required int? Time { get; init; }

    /// <summary>The timestamp of rows without a time column.</summary>
    public required long Now { get; init; }

    public bool DependsOnCurrentTime => TimeColumn is not null && Time is null;

    public async Task<JoinedFeatures> JoinAsync(
        IReadOnlyList<ColumnBatch> columns,
        int rows,
        CancellationToken cancellationToken
    )
    {
        var times = Time is { } time
            ? EventTimes.ToDates(Read[time], columns[time])
            : LookupRows.At(Now, rows);
        var values = Present.ToDictionary(column => column.Key, column => columns[column.Value]);
        foreach (var lookup in Lookups)
        {
            var keys = lookup.Keys.Select(place => Texts(Read[place], columns[place], rows));
            var ownTimes = lookup.OwnTime is { } ownTime
                ? EventTimes.ToDates(Read[ownTime], columns[ownTime])
                : null;
            var found = await lookup.Reader.ReadAsync(
                new LookupRows(rows, [.. keys], times, ownTimes),
                cancellationToken
            );
            foreach (var (feature, column) in lookup.Features.Zip(found))
            {
                values[feature.Name] = Present.TryGetValue(feature.Name, out var own)
                    ? FeatureCells.Fill((Read[own], columns[own]), (feature, column), rows)
                    : column;
            }
        }

        ColumnBatch[] joined = [.. Features.Select(feature => values[feature.Name])];
        return new JoinedFeatures(
            joined,
            some => Summarize(joined, times, some),
            some => KeysOf(columns, some)
        );
    }

    public void Dispose()
    {
        foreach (var lookup in Lookups)
            lookup.Reader.Dispose();
    }

    private static string?[] Texts(DatasetColumn key, ColumnBatch values, int rows)
    {
        // A key is spelled true or false, whichever words its table uses.
        var plain = key with { TruthWords = [] };
        var texts = new string?[rows];
        for (var row = 0; row < rows; row++)
            texts[row] = FeatureCells.TextOf(plain, values, row);
        return texts;
    }

    private InferenceTensor[] KeysOf(IReadOnlyList<ColumnBatch> columns, int[] rows) =>
        [
            .. Keys.Select(key =>
                LookupKeys.ToTensor(
                    key.Key + LookupKeys.Suffix,
                    Array.ConvertAll(rows, row =>
                        FeatureCells.TextOf(Read[key.Value], columns[key.Value], row)
                    )
                )
            ),
        ];

    private FeatureJoinSummary Summarize(ColumnBatch[] joined, ColumnBatch times, int[] rows)
    {
        // A column with an origin is the result of an earlier join, not the caller's own.
        List<string> supplied =
        [
            .. Present
                .Where(column => Read[column.Value].Feature is null)
                .Select(column => column.Key),
        ];
        var summary = MissingFeatures.Count(
            rows.Length,
            Features.Zip(joined, (feature, values) =>
                (feature.Name, (Func<int, bool>)(i => FeatureCells.IsMissing(values, rows[i])))
            )
        ) with
        {
            TimeColumn = TimeColumn,
            Supplied = supplied,
        };

        if (Lookups.Count == 0 && supplied.Count == Features.Count)
            return summary;
        if (Time is null)
            return summary with { LatestRows = rows.Length };

        var empty = rows.Count(row => FeatureCells.IsMissing(times, row));
        return summary with { PointInTimeRows = rows.Length - empty, EmptyTimeRows = empty };
    }
}
