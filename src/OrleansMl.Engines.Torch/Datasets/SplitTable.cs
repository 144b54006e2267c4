using OrleansMl.Updates.Numbers;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>All rows of one split, in memory or on disk.</summary>
/// <param name="Split"><c>train</c>, <c>validation</c> or <c>test</c>.</param>
/// <param name="Features">One column per input group.</param>
/// <param name="Targets">One column per head.</param>
internal sealed record SplitTable(
    string Split,
    int Rows,
    IReadOnlyList<FeatureColumn> Features,
    IReadOnlyList<TargetColumn> Targets
)
{
    /// <summary>The consecutive row ranges added by each dataset version.</summary>
    public IReadOnlyList<RowPart> Parts { get; init; } = [];

    /// <summary>Each row's time, negative infinity if missing; null without a time column.</summary>
    public RowStore<double>? Times { get; init; }

    /// <summary>A code of each row's group, negative infinity if missing; null without a group column.</summary>
    public RowStore<double>? Groups { get; init; }

    /// <summary>For a table from <see cref="Concat"/>, the table whose rows come first; otherwise null.</summary>
    public SplitTable? Prefix { get; private init; }

    /// <summary>The features' stores, then the targets'.</summary>
    public IEnumerable<IRowStore> Stores =>
        Features
            .Select(column => column.Store)
            .Concat(Targets.Select(column => column.Store))
            .Concat(Targets.Select(column => column.Probabilities).OfType<IRowStore>())
            .Concat(
                Targets
                    .SelectMany(column => new[] { column.Weights, column.Exposures })
                    .OfType<IRowStore>()
            );

    /// <summary>The size of the features and targets.</summary>
    public long Bytes => Rows * Stores.Sum(store => (long)store.RowBytes);

    /// <summary>Where the rows are stored if they are on disk; null if they are in memory.</summary>
    public SpillDirectory? Spill => Features[0].Store.Spill;

    /// <summary>The file that holds the pixels of its image files, or null.</summary>
    public DecodedImages? Decoded =>
        Features
            .OfType<FeatureColumn.Image>()
            .FirstOrDefault(image => image.Decoded is not null)
            ?.Decoded;

    /// <summary>The number of label probabilities of each output; 0 for hard labels.</summary>
    public IReadOnlyList<int> ProbabilityWidths =>
        [.. Targets.Select(column => column.Probabilities?.Width ?? 0)];

    /// <summary>Allocates the probabilistic labels of a new table.</summary>
    public SplitTable WithProbabilities(IReadOnlyList<int> widths, SpillDirectory? spill = null) =>
        this with
        {
            Targets =
            [
                .. Targets.Zip(widths, (column, width) =>
                    width == 0
                        ? column
                        : column with
                        {
                            Probabilities = new RowStore<float>(Rows, width, spill),
                        }
                ),
            ],
        };

    /// <summary>Returns a view of the first rows, dropping the space reserved for rows that had no target.</summary>
    public SplitTable First(int rows) =>
        this with
        {
            Rows = rows,
            Features = [.. Features.Select(column => column.First(rows))],
            Targets = [.. Targets.Select(column => column.First(rows))],
            Times = Times?.First(rows),
            Groups = Groups?.First(rows),
        };

    /// <summary>Copies the given rows.</summary>
    public SplitTable Take(int[] rows) =>
        new(
            Split,
            rows.Length,
            [.. Features.Select(column => column.Take(rows))],
            [.. Targets.Select(column => column.Take(rows))]
        )
        {
            Parts = [new RowPart(Parts.Count > 0 ? Parts[^1].Version : 1, 0, rows.Length)],
            Times = Times?.Take(rows),
            Groups = Groups?.Take(rows),
        };

    /// <summary>Copies one random row from each of <paramref name="count"/> equal ranges. Every run draws the same rows, so scores compare.</summary>
    public SplitTable Sample(int count)
    {
        var random = new SplitMix64(0);
        var rows = new int[count];
        for (var i = 0; i < count; i++)
        {
            var start = (long)i * Rows / count;
            var end = (i + 1L) * Rows / count;
            rows[i] = (int)(start + random.NextBelow(end - start));
        }

        var parts = Parts.Select(part => new RowPart(
            part.Version,
            CountBefore(part.Start),
            CountBefore(part.Start + part.Rows) - CountBefore(part.Start)
        ));
        return Take(rows) with { Parts = [.. parts.Where(part => part.Rows > 0)] };

        int CountBefore(int row) =>
            Array.BinarySearch(rows, row) is var place && place < 0 ? ~place : place;
    }

    /// <summary>Returns a view of these rows followed by those of <paramref name="more"/>.</summary>
    public SplitTable Concat(SplitTable more) =>
        new(
            Split,
            checked(Rows + more.Rows),
            [.. Features.Zip(more.Features, (first, then) => first.Concat(then))],
            [.. Targets.Zip(more.Targets, (first, then) => first.Concat(then))]
        )
        {
            Prefix = this,
            Times = more.Times is null ? null : Times?.Concat(more.Times),
            Groups = more.Groups is null ? null : Groups?.Concat(more.Groups),
        };
}
