using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting.Repeats;

namespace OrleansMl.Core.Training.Leakage;

/// <summary>Detects a split that moved equal rows as a block, although other rows have the same inputs and another target.</summary>
internal sealed class BiasedSplitCheck(DatasetManifest dataset)
{
    private const int MaxDistinctRows = 200_000;
    private const double MinAffectedFraction = 0.02;
    private const double MinStandardErrors = 6;

    /// <summary>The correlation between the splits of equal rows: 0 if they were spread, and 1 if they were kept together.</summary>
    private const double MinCorrelation = 0.2;

    private readonly bool _applies =
        dataset.Splits
            is { Kind: SplitKind.Hash, StratifyBy: null, Time: null, Group: null, Key: null }
        && dataset.Splits.Validation + dataset.Splits.Test > 0
        && dataset is not { Parent: null, Splits.SpreadsRepeats: true };

    private Dictionary<(ulong Inputs, ulong Row), (long All, long Train)> _counts = [];
    private ulong _hashLimit = ulong.MaxValue;

    /// <param name="inputs">The hash of a row's inputs, by which a large table is sampled.</param>
    /// <param name="row">The hash of its inputs and targets.</param>
    public void Add(ulong inputs, ulong row, byte split)
    {
        if (!_applies || inputs >= _hashLimit)
            return;

        ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(
            _counts,
            (inputs, row),
            out _
        );
        count.All++;
        if (split == DatasetSplits.Train)
            count.Train++;
        if (_counts.Count <= MaxDistinctRows)
            return;

        _hashLimit /= 2;
        _counts = _counts.Where(pair => pair.Key.Inputs < _hashLimit).ToDictionary();
    }

    public IEnumerable<TrainingWarning> Run()
    {
        long[] sizes = [.. _counts.Values.Select(count => count.All)];
        double copies = RepeatAnalysis.FindMultiplicity(sizes);
        var targets = _counts.CountBy(pair => pair.Key.Inputs).ToDictionary();
        var repeated = _counts
            .Where(pair => pair.Value.All > copies && targets[pair.Key.Inputs] > 1)
            .Select(pair => (All: pair.Value.All / copies, Train: pair.Value.Train / copies))
            .ToList();

        // Pearson's chi-squared statistic, less its expectation under a random split.
        var train = 1 - dataset.Splits.Validation - dataset.Splits.Test;
        var excess = repeated.Sum(row =>
            (Math.Pow(row.Train - (train * row.All), 2) / (row.All * train * (1 - train))) - 1
        );
        var affected = copies * repeated.Sum(row => row.All) / sizes.Sum();
        if (
            excess <= MinStandardErrors * Math.Sqrt(2.0 * (repeated.Count + 1))
            || excess < MinCorrelation * repeated.Sum(row => row.All - 1)
            || affected < MinAffectedFraction
            // Derived datasets can name the default split without holding any row out.
            || dataset.Statistics.Count < 2
        )
            yield break;

        var finding =
            $"The split of {dataset.Id} is biased: it keeps equal rows together, and {100 * affected:0}% of the rows are equal to others by chance. For some inputs, training therefore saw only a part of the outcomes, so the predictions and scores are wrong.";
        yield return new TrainingWarning
        {
            Code = TrainingWarningCodes.BiasedSplit,
            Finding = finding,
            Message = $"{finding} Import all rows again, which spreads such rows over the splits.",
        };
    }
}
