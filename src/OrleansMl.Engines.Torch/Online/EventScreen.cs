using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Updates.Values;

namespace OrleansMl.Engines.Torch.Online;

/// <summary>Compares events with the dataset that the model was planned on. It finds outliers, and counts unknown categories and classes.</summary>
internal sealed class EventScreen(ModelPlan plan, DatasetManifest dataset)
{
    /// <summary>The spreads beyond which a number is an outlier. One such gradient would dominate Adam's step sizes for thousands of events.</summary>
    private const double Limit = 20;

    /// <summary>Each outlier widens the spread by this factor, so that a lasting shift is soon accepted. Each other value narrows it again.</summary>
    private const double Growth = 1.05;

    private const int MaxColumns = 10;

    private readonly Dictionary<string, (double Center, double Spread)> _ranges = FindRanges(
        plan,
        dataset
    );
    private readonly ILookup<string, Func<string, bool>> _knownTests = FindKnownTests(plan);

    public Dictionary<string, EventFindings> Findings { get; set; } = [];

    public bool HasOutliers => Findings.Values.Any(findings => findings.Outliers > 0);

    public IEnumerable<string> Notes =>
        Findings
            .OrderBy(column => column.Key, StringComparer.Ordinal)
            .SelectMany(column => Describe(column.Key, column.Value))
            .Take(MaxColumns);

    /// <summary>Returns a column with the type that predictions accept: a dataset of integers does not rule out 12.5 or "yes".</summary>
    public DatasetColumn Widen(DatasetColumn column)
    {
        var kinds = plan
            .Inputs.Where(input => input.Column == column.Name)
            .Select(input =>
                input.Transform switch
                {
                    NumberTransform { Datatype: "FP32" or "FP64" } when plan.Graph is null =>
                        ColumnKind.Number,
                    BinaryTransform => ColumnKind.Boolean,
                    _ => column.Kind,
                }
            )
            .Concat(
                plan.Heads.Where(head => head.Column == column.Name)
                    .Select(head =>
                        head.Type switch
                        {
                            FeatureType.Number => ColumnKind.Number,
                            FeatureType.Binary => ColumnKind.Boolean,
                            _ => column.Kind,
                        }
                    )
            );
        return column.Kind is ColumnKind.Integer && kinds.Distinct().ToList() is [var kind]
            ? column with
            {
                Kind = kind,
            }
            : column;
    }

    /// <summary>Counts a column's values, and returns the rows with an outlier.</summary>
    public List<int> Check(DatasetColumn column, ColumnBatch values, int rows)
    {
        List<int> outliers = [];
        var findings = Findings.GetValueOrDefault(column.Name) ?? new();
        Findings[column.Name] = findings;
        for (var row = 0; row < rows; row++)
        {
            if (TableColumnWriter.IsMissing(values, row))
                continue;

            if (
                _ranges.TryGetValue(column.Name, out var range)
                && TableColumnWriter.RawNumber(values, row) is var number
                && IsOutlier(findings, Math.Abs(number - range.Center), range.Spread)
            )
            {
                outliers.Add(row);
                findings.FirstOutlier ??= CategoryText.Of(column, values, row)
                    ?? number.ToString(CultureInfo.InvariantCulture);
            }

            if (
                _knownTests.Contains(column.Name)
                && CategoryText.Of(column, values, row) is { } text
                && !string.IsNullOrWhiteSpace(text)
                && !_knownTests[column.Name].All(isKnown => isKnown(text))
            )
                findings.AddUnknown(ValueText.Normalize(text));
        }

        return outliers;
    }

    private static bool IsOutlier(EventFindings findings, double distance, double datasetSpread)
    {
        var spread = Math.Max(findings.Spread, datasetSpread);
        if (distance > Limit * spread)
        {
            findings.Spread = spread * Growth;
            findings.Outliers++;
            return true;
        }

        findings.Spread = Math.Max(
            spread / Growth,
            Math.Min(spread * Growth, 2 * distance / Limit)
        );
        findings.Distant += distance > Limit * datasetSpread ? 1 : 0;
        return false;
    }

    // A value within twice the dataset's range is never an outlier, however rare it was there.
    private static Dictionary<string, (double, double)> FindRanges(
        ModelPlan plan,
        DatasetManifest dataset
    )
    {
        HashSet<string> numbers =
        [
            .. plan
                .Inputs.Where(input => input.Transform is NumberTransform or DateTransform)
                .Select(input => input.Column),
            .. plan
                .Heads.Where(head => head is { Type: FeatureType.Number, Shape: [] })
                .Select(head => head.Column),
        ];
        Dictionary<string, (double, double)> ranges = [];
        foreach (
            var column in dataset
                .Statistics.FirstOrDefault(split => split.Split == "train")
                ?.Columns
                ?? []
        )
        {
            if (
                numbers.Contains(column.Column)
                && column
                    is {
                        Mean: { } mean,
                        StandardDeviation: > 0 and { } deviation,
                        Minimum: { } low,
                        Maximum: { } high
                    }
            )
                ranges[column.Column] = (
                    mean,
                    Math.Max(deviation, 2 * Math.Max(high - mean, mean - low) / Limit)
                );
        }

        return ranges;
    }

    private static ILookup<string, Func<string, bool>> FindKnownTests(ModelPlan plan)
    {
        List<(string Column, Func<string, bool> IsKnown)> tests = [];
        foreach (var input in plan.Inputs)
        {
            if (input.Transform is not CategoryTransform category)
                continue;

            var served = new ModelInput(PlanSignature.Served(input));
            var known = category.Values.ToHashSet();
            tests.Add((input.Column, value => known.Contains(served.Spell(value))));
        }

        foreach (var head in plan.Heads.Where(head => head.Type is FeatureType.Category))
            tests.Add((head.Column, label => Vocabulary.Of(head.Classes).IndexOf(label) >= 0));
        return tests.ToLookup(test => test.Column, test => test.IsKnown);
    }

    private IEnumerable<string> Describe(string column, EventFindings findings)
    {
        var remedy = $"append such rows to {dataset.Id.Name} and submit the run again";
        if (findings.Unknown > 0)
            yield return plan.Heads.Any(head => head.Column == column)
                ? $"Warning: {Plurals.Count(findings.Unknown, "event was", "events were")} neither learned nor scored, because the model lacks their class in '{column}': {findings.UnknownNames}. To add these classes, {remedy}."
                : $"Warning: {Plurals.Count(findings.Unknown, "event has", "events have")} an unknown category in '{column}', and the model cannot tell these apart: {findings.UnknownNames}. To add them, {remedy}.";

        if (findings.Outliers > 0)
            yield return $"{Plurals.Count(findings.Outliers, "event was", "events were")} skipped as an outlier in '{column}', more than {Limit} standard deviations from the mean of {dataset.Id}; the first had {findings.FirstOutlier}.";

        if (findings.Distant > 0)
            yield return $"Warning: in {Plurals.Count(findings.Distant, "event")}, '{column}' is far outside its range in {dataset.Id}, which determines its scaling, so the model learns poorly. Remove the feature, or {remedy}.";
    }
}
