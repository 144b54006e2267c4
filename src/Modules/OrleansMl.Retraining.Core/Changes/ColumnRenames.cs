using System.Text.RegularExpressions;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Retraining.Core.Changes;

/// <summary>
/// Finds the columns that a new table has under another name than the earlier rows. Both have some of the same cases, which are
/// recognized by their key, or else by all their common columns. A renamed column has the same values in them.
/// </summary>
public sealed partial class ColumnRenames
{
    /// <summary>How many rows are compared on each side.</summary>
    public const int MaxRows = 200_000;

    // Two columns that hardly vary are equal by chance.
    private const int MinUncommonValues = 10;

    // An application may have corrected some values since.
    private const double MaxChanged = 0.05;

    private readonly List<DatasetColumn> _gone;
    private readonly List<DatasetColumn> _come;
    private readonly Dictionary<string, string> _renamedKey = [];
    private readonly string? _earlierLabel;
    private readonly string _label;
    private readonly int _identifying;

    /// <param name="previous">The columns of the training whose rows <paramref name="earlier"/> has.</param>
    public ColumnRenames(
        IReadOnlyList<DatasetColumn> earlier,
        TrainedSchema previous,
        IReadOnlyList<DatasetColumn> table,
        RetrainedTask task,
        string? key
    )
    {
        _earlierLabel = previous.Label;
        _label = task.Label;

        // A feature's value depends on when it was read.
        var features = task
            .Version.Signature.Inputs.Where(input => input.Feature is not null)
            .Select(input => input.Column ?? input.Name);
        var before = earlier.Where(IsComparable).ToList();
        var after = table.Where(IsComparable).ToList();
        var common = after
            .Select(column => column.Name)
            .Intersect(before.Select(column => column.Name))
            .ToList();
        _gone = before.FindAll(column => !common.Contains(column.Name));
        _come = after.FindAll(column => !common.Contains(column.Name));

        // A key that takes the place of another is that key, as it is for the stored predictions.
        if (
            _gone.Exists(column => column.Name == previous.Key)
            && _come.Exists(column => column.Name == key)
        )
        {
            _renamedKey[previous.Key!] = key!;
            _gone.RemoveAll(column => column.Name == previous.Key);
            _come.RemoveAll(column => column.Name == key);
        }

        var earlierKey = _renamedKey.Count > 0 ? previous.Key : common.Find(name => name == key);
        List<string> shared = [.. common.Except(features)];
        _identifying = earlierKey is null ? shared.Count : 1;
        EarlierColumns = [.. Select(before, earlierKey), .. _gone];
        TableColumns = [.. Select(after, key), .. _come];

        IEnumerable<DatasetColumn> Select(List<DatasetColumn> columns, string? own) =>
            (earlierKey is null ? shared : [own!]).Select(name =>
                columns.Find(column => column.Name == name)!
            );
    }

    /// <summary>Whether there are columns to compare, and others that identify a case.</summary>
    public bool IsPossible =>
        _renamedKey.Count > 0 || (_identifying > 0 && _gone.Count > 0 && _come.Count > 0);

    public IReadOnlyList<DatasetColumn> EarlierColumns { get; }

    public IReadOnlyList<DatasetColumn> TableColumns { get; }

    // AddModel's LabelVersion declares a new meaning, even if the past rows have the same values in it.
    [GeneratedRegex("_v[0-9]+$", RegexOptions.CultureInvariant)]
    private static partial Regex LabelVersion { get; }

    /// <summary>Returns the new name of each renamed column.</summary>
    /// <param name="earlier">Rows with the <see cref="EarlierColumns"/>.</param>
    /// <param name="table">Rows with the <see cref="TableColumns"/>.</param>
    public IReadOnlyDictionary<string, string> Find(
        IEnumerable<DatasetBatch> earlier,
        IEnumerable<DatasetBatch> table
    )
    {
        var before = Index(earlier, EarlierColumns);
        List<(string?[] Before, string?[] After)> pairs =
        [
            .. from row in Index(table, TableColumns)
            where row.Value is not null && before.GetValueOrDefault(row.Key) is not null
            select (before[row.Key]!, row.Value!),
        ];

        Dictionary<string, string> renamed = new(_renamedKey);
        foreach (var (i, gone) in _gone.Index())
        {
            foreach (var (j, come) in _come.Index())
            {
                var isLabel = come.Name == _label;
                if (
                    isLabel == (gone.Name == _earlierLabel)
                    && !(
                        isLabel
                        && LabelVersion.Match(gone.Name).Value
                            != LabelVersion.Match(come.Name).Value
                    )
                    && !renamed.ContainsValue(come.Name)
                    && AreEqual(
                        pairs.Select(pair => (pair.Before[i], pair.After[j])),
                        isLabel ? 0 : MaxChanged
                    )
                )
                    renamed.TryAdd(gone.Name, come.Name);
            }
        }

        return renamed;
    }

    private static bool IsComparable(DatasetColumn column) =>
        column.Shape.Count == 0 && !OutcomeColumns.IsOwn(column.Name);

    private static bool AreEqual(
        IEnumerable<(string? Before, string? After)> cells,
        double tolerance
    )
    {
        var known = cells.Where(pair => pair is (not null, not null)).ToList();
        var uncommon =
            known.Count
            - known.CountBy(pair => pair.Before!).Select(each => each.Value).DefaultIfEmpty().Max();
        return uncommon >= MinUncommonValues
            && known.Count(pair => pair.Before != pair.After) <= tolerance * uncommon;
    }

    /// <summary>Returns the other cells of each case by the hash of its identifying ones; null if several rows have that.</summary>
    private Dictionary<ulong, string?[]?> Index(
        IEnumerable<DatasetBatch> batches,
        IReadOnlyList<DatasetColumn> columns
    )
    {
        Dictionary<ulong, string?[]?> cases = [];
        foreach (
            var cells in batches
                .SelectMany(batch =>
                    Enumerable
                        .Range(0, batch.Rows)
                        .Select(row =>
                            columns
                                .Select((column, i) => RowId.TextOf(column, batch.Columns[i], row))
                                .ToArray()
                        )
                )
                .Take(MaxRows)
        )
        {
            var hash = KeyHash.Of(string.Join('\0', cells.Take(_identifying)));
            cases[hash] = cases.ContainsKey(hash) ? null : cells[_identifying..];
        }

        return cases;
    }
}
