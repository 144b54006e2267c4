using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>A predicted column in a sample, and the folds in which inputs are tested against it.</summary>
internal sealed class SampledTarget
{
    private readonly RowSample _sample;
    private readonly int[] _folds;
    private readonly int[] _foldsOfDistinctRows;

    public SampledTarget(CheckedData data, RowSample sample, HeadPlan head)
    {
        _sample = sample;
        Column = data.Column(head.Column);
        Values = sample.Values(Column);
        Rows = [.. Enumerable.Range(0, sample.Count).Where(row => !double.IsNaN(Values[row]))];
        // A regression on 0 and 1 leaks in the same ways as a classification.
        IsNumber =
            head.Type is FeatureType.Number && Rows.DistinctBy(row => Values[row]).Skip(2).Any();

        double[] weights = [.. sample.Weights];
        Outcome = IsNumber
            ? Outcome.OfNumbers(Values, weights)
            : Outcome.OfClasses(Values, weights);
        RankOutcome = IsNumber
            ? Outcome.OfNumbers(RankStatistics.Ranks(Values, Rows), weights)
            : null;

        var declared = DeclaredFolds(data, sample);
        _folds = declared
            ?? [.. Enumerable.Range(0, sample.Count).Select(row => FoldOf((ulong)row))];
        _foldsOfDistinctRows = declared ?? [.. sample.InputHashes.Select(FoldOf)];
    }

    public DatasetColumn Column { get; }

    public bool IsNumber { get; }

    public double[] Values { get; }

    /// <summary>The sampled rows that have a target.</summary>
    public int[] Rows { get; }

    public Outcome Outcome { get; }

    /// <summary>A numeric target's ranks, which outliers cannot dominate; null for classes.</summary>
    public Outcome? RankOutcome { get; }

    public string Format(int row) => _sample.Format(Column, row);

    /// <summary>Returns each row's fold. Duplicate rows share a fold if the input could identify them, so that they cannot predict each other.</summary>
    public int[] FoldsFor(InputView input) =>
        input.DistinctValues > InputView.FewValues ? _foldsOfDistinctRows : _folds;

    /// <summary>Follows the dataset's own split: an input that only identifies a group or a period is no leak once these are held out.</summary>
    private static int[]? DeclaredFolds(CheckedData data, RowSample sample)
    {
        if (data.Group is { } group)
            return Array.ConvertAll(sample.Values(group), value =>
                FoldOf(CellCodes.Combine(0, value))
            );
        if (data.SplitTime is not { } time)
            return null;

        var ranks = RankStatistics.Ranks(sample.Values(time), Enumerable.Range(0, sample.Count));
        return Array.ConvertAll(ranks, rank =>
            double.IsNaN(rank) ? 0 : (int)(rank * SingleInputSkill.Folds / sample.Count)
        );
    }

    private static int FoldOf(ulong key) => (int)(CellCodes.Mix(key) % SingleInputSkill.Folds);
}
