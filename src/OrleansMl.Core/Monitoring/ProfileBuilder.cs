using System.Collections.Frozen;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Monitoring.Descriptors;
using OrleansMl.Core.Monitoring.Distance;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Monitoring;

/// <summary>Builds a version's profile from its signature, the reference statistics and the policy.</summary>
public static class ProfileBuilder
{
    /// <summary>The maximum number of monitored inputs and outputs. Any excess is reported as a problem.</summary>
    public const int MaxFeatures = 256;

    /// <summary>The maximum number of individually counted categories.</summary>
    public const int MaxCategories = 100;

    // An integer column with at most this many distinct values is categorical if the model takes integers.
    private const int MaxIntegerCategories = 50;

    // Interquartile range of the standard normal distribution.
    private const double NormalRange = 1.349;

    /// <param name="reference">The reference dataset version, or null if there is none.</param>
    /// <param name="policy">The model's validated policy.</param>
    public static VersionProfile Build(
        ModelVersionSnapshot version,
        DatasetManifest? reference,
        WatchPolicy policy
    )
    {
        ArgumentNullException.ThrowIfNull(version);
        ArgumentNullException.ThrowIfNull(policy);
        var problems = new List<string>();
        var columns = new ReferenceColumns(version, reference, policy);
        if (reference is null)
            problems.Add(
                version.Lineage.Privacy is not null
                    ? "No reference dataset is available: the model version's privacy guarantee protects its training dataset. Set watch.reference to another dataset."
                    : "No reference dataset is available: the model version's training dataset is unknown, and the policy does not set watch.reference. Set watch.reference to the training data, or import the model with --dataset."
            );
        else if (!columns.Known)
            problems.Add(
                $"{reference.Id} has no rows in the split '{policy.ReferenceSplit}' to compare with."
            );
        var signature = PackedInputs.Expand(version.Signature);
        var task = TaskRegistry.Of(version.Signature);
        var tensors = signature
            .Inputs.Select(tensor => (Tensor: tensor, IsOutput: false))
            .Concat(signature.Outputs.Select(tensor => (Tensor: tensor, IsOutput: true)))
            .Where(each => task.CanDrift(signature, each.Tensor))
            .ToList();
        if (tensors.Count > MaxFeatures)
            problems.Add(
                $"Only the first {MaxFeatures} of {tensors.Count} inputs and outputs are monitored."
            );
        FeatureProfile[] features =
        [
            .. tensors
                .Take(MaxFeatures)
                .Select(t => Feature(t.Tensor, t.IsOutput, columns, policy, problems)),
        ];
        var descriptors = DescriptorPlan.Of(signature, columns, reference, policy, problems);
        features =
        [
            .. features
                .Concat(descriptors.SelectMany(plan => plan.Features(policy.Bins)))
                .OrderBy(feature => feature.IsOutput),
        ];
        problems.AddRange(UnknownFeatures(policy, features));

        var distance = DistancePlan.Of(signature, features, columns, reference, policy, problems);
        return new VersionProfile(
            version.Id,
            columns.Known ? reference!.Id : null,
            policy.WindowSeconds,
            features,
            problems,
            Key(
                features,
                policy.WindowSeconds,
                distance?.Key + string.Concat(descriptors.Select(plan => plan.Key))
            )
        )
        {
            Packed = ReferenceEquals(signature, version.Signature) ? null : version.Signature,
            Distance = distance,
            Sampling = SamplePlan.Of(version.Signature, signature, features, columns, reference),
            Described = [.. signature.Inputs.Where(DescriptorPlan.Covers)],
            Descriptors = descriptors,
            Declared = version.Lineage.Privacy is null ? [] : signature.Inputs,
        };
    }

    /// <summary>Builds a profile for a dataset column, using its own statistics as the reference.</summary>
    /// <param name="bins">The number of numeric bins.</param>
    internal static FeatureProfile OfColumn(
        DatasetColumn column,
        ColumnStatistics statistics,
        int bins
    )
    {
        var isCategory = column.Kind is ColumnKind.Text or ColumnKind.Boolean;
        var feature = new FeatureProfile
        {
            Name = column.Name,
            IsOutput = false,
            Datatype = "",
            IsCategory = isCategory,
        };
        return isCategory
            ? Category(feature, column, statistics)
            : Number(feature, column, statistics, bins, []);
    }

    private static IEnumerable<string> UnknownFeatures(
        WatchPolicy policy,
        FeatureProfile[] features
    ) =>
        policy
            .Alerts.Where(rule =>
                rule.Feature is not null && !features.Any(feature => feature.IsMeasuredBy(rule))
            )
            .Select(rule =>
                $"The alert rule '{rule.Name}' cannot fire: this version has no monitored input or output named '{rule.Feature}'. Correct 'feature' in the rule."
            );

    private static FeatureProfile Feature(
        TensorSignature tensor,
        bool isOutput,
        ReferenceColumns columns,
        WatchPolicy policy,
        List<string> problems
    )
    {
        var isTaskOutput = isOutput && columns.HasObjective;
        var found = isTaskOutput ? null : columns.Find(tensor.Name);
        var isDescribed = !isOutput && DescriptorPlan.Covers(tensor);
        var isText = !isDescribed && tensor.Datatype is TensorDatatypes.Bytes or "BOOL";
        var feature = new FeatureProfile
        {
            Name = tensor.Name,
            Column = tensor.Column,
            IsOutput = isOutput,
            Datatype = isDescribed ? "FP64" : tensor.Datatype,
            IsCategory = isText,
            IsDate = tensor.Kind is ColumnKind.Date,
            ImputedInteger = tensor is { Datatype: "INT64", Kind: ColumnKind.Integer }
                ? tensor.ImputedValue
                : null,
        };
        if (isOutput && columns.FlagsAnomalies && tensor.Datatype == "BOOL")
        {
            var flags = columns.CountFlags();
            return Category(
                feature with
                {
                    IsAnomalyFlag = true,
                },
                flags,
                flags.Sum(flag => flag.Count),
                isComplete: true
            );
        }
        if (isOutput && columns.FindPredictions(tensor.Name) is { } predictions)
            return Predictions(feature, predictions, policy.Bins);
        if (found is not { } known)
        {
            if (isOutput && columns.FlagsAnomalies && !isText)
                problems.Add(
                    $"Output '{tensor.Name}' is not checked for drift: this version has no stored scores for the reference dataset. Train on that dataset again."
                );
            // Probabilities have no reference column, so bin them over their range.
            if (isOutput && tensor.Datatype.StartsWith("FP", StringComparison.Ordinal))
                return ModelOutputs.SuggestsProbabilities(tensor.Name)
                    ? feature with
                    {
                        Largest = true,
                        Edges = [.. Enumerable.Range(1, 9).Select(i => i / 10.0)],
                    }
                    : feature;
            if (isTaskOutput && !tensor.Auxiliary)
                problems.Add(
                    $"Output '{tensor.Name}' is not checked for drift: it is not one label per row."
                );
            else if (columns.Known && !isTaskOutput)
                problems.Add(
                    $"{(isOutput ? "Output" : "Input")} '{tensor.Name}' is not checked for drift: the reference dataset has no such column; {MappingHint(tensor, isOutput)}."
                );
            return isText
                ? feature with
                {
                    Categories = [FeatureProfile.Other, FeatureProfile.Unseen],
                }
                : feature;
        }
        var (column, statistics) = known;
        if (isOutput && columns.IsFromTrainingRun)
            problems.Add(
                $"This model version has no stored predictions for the reference dataset. Instead, the drift of output '{tensor.Name}' is measured against the true values of '{column.Name}'. Some drift may be reported even if the data has not changed."
            );
        var rows = statistics.Count + statistics.Missing;
        feature = feature with
        {
            ExpectedMissing = rows == 0 ? null : (double)statistics.Missing / rows,
            ReferenceRows = rows,
            IsDate = column.Kind is ColumnKind.Date,
        };
        if (isDescribed)
            return feature;
        if (!isText && !IsCategory(tensor, column, statistics))
            return Number(feature, column, statistics, policy.Bins, problems);

        feature = Category(feature, column, SpelledFor(tensor, column, statistics));
        if (feature.IsFreeText())
            problems.Add(
                $"'{feature.Name}' is not checked for drift: it holds free text or identifiers, whose values rarely repeat. Its missing values are still monitored."
            );
        return feature;
    }

    private static string MappingHint(TensorSignature tensor, bool isOutput) =>
        !isOutput && tensor is { Dimensions: not null, Shape: [_, > 1] }
            ? "import the model with --columns, or map it to a vector column in watch.columns"
            : "map it to a dataset column in watch.columns";

    /// <summary>
    /// Compares an output with the model's own predictions for the reference rows. Their true values are distributed differently: a model
    /// predicts a rare class less often than it occurs, and numbers closer to the mean.
    /// </summary>
    private static FeatureProfile Predictions(
        FeatureProfile feature,
        OutputSummary summary,
        int bins
    )
    {
        feature = feature with { ExpectedMissing = 0 };
        if (summary.PredictedQuantiles is { Count: > 0 } points)
            return Binned(
                feature with
                {
                    Mean = summary.PredictedMean,
                },
                points,
                bins,
                deviation: 0,
                // These points lie between the distinct predictions, so each tied value already has its own bin.
                isolatesTies: false
            );

        List<(string, long)> counts =
        [
            .. summary.Classes.Zip(summary.PredictedCounts).OrderByDescending(pair => pair.Second),
        ];
        return Category(feature, counts, summary.PredictedCounts.Sum(), isComplete: true);
    }

    /// <summary>Spells a column's values as the tensor carries them: 0 and 1 as booleans, or booleans in the words of their file.</summary>
    internal static ColumnStatistics SpelledFor(
        TensorSignature tensor,
        DatasetColumn column,
        ColumnStatistics statistics
    )
    {
        var input = new ModelInput(tensor);
        return statistics with
        {
            Values =
            [
                .. ValueCounts.Sort(
                    statistics
                        .Values.GroupBy(value => FormatValue(value.Value), value => value.Count)
                        .Select(group => new ValueCount { Value = group.Key, Count = group.Sum() })
                ),
            ],
        };

        string FormatValue(string value) =>
            (tensor.Datatype, column.Kind, value) switch
            {
                ("BOOL", ColumnKind.Integer, "0") => "false",
                ("BOOL", ColumnKind.Integer, "1") => "true",
                (TensorDatatypes.Bytes, ColumnKind.Boolean, _) => CategoryText.Of(
                    column,
                    bool.Parse(value)
                ),
                _ => input.Respells ? input.Spell(value) : value,
            };
    }

    private static bool IsCategory(
        TensorSignature tensor,
        DatasetColumn column,
        ColumnStatistics statistics
    ) =>
        column.Kind == ColumnKind.Integer
        && tensor.Datatype.Contains("INT", StringComparison.Ordinal)
        && !statistics.ValuesTruncated
        && statistics.Values.Count <= MaxIntegerCategories;

    private static FeatureProfile Category(
        FeatureProfile feature,
        DatasetColumn column,
        ColumnStatistics statistics
    ) =>
        Category(
            feature,
            [.. statistics.Values.Select(v => (v.Value, v.Count))],
            statistics.Count,
            !statistics.ValuesTruncated && column.Kind != ColumnKind.Number
        );

    private static FeatureProfile Category(
        FeatureProfile feature,
        List<(string Value, long Count)> values,
        long rows,
        bool isComplete
    )
    {
        var own = values.Take(MaxCategories).ToList();
        var bins = new Dictionary<string, int>(values.Count);
        foreach (var value in values)
            bins[value.Value] = Math.Min(bins.Count, own.Count);
        var others = Math.Max(0, rows - own.Sum(v => v.Count));
        return feature with
        {
            IsCategory = true,
            Categories = [.. own.Select(v => v.Value), FeatureProfile.Other, FeatureProfile.Unseen],
            CategoryBins = bins.ToFrozenDictionary(),
            FoldedCategories =
            [
                .. own.Select(v => SampledColumn.Fold(v.Value))
                    .Where(folded => folded.Any(char.IsLetter)),
            ],
            CategoriesComplete = isComplete,
            Singletons = values.Count(value => value.Count == 1),
            Expected = rows == 0 ? [] : [.. own.Select(v => v.Count), others, 0],
        };
    }

    private static FeatureProfile Number(
        FeatureProfile feature,
        DatasetColumn column,
        ColumnStatistics statistics,
        int bins,
        List<string> problems
    )
    {
        var points = Points(column, statistics);
        feature = feature with
        {
            Scale = column.Kind == ColumnKind.Image && feature.Datatype == "UINT8" ? 1 / 255.0 : 1,
            Mean = statistics.Mean ?? Share(column, points),
        };
        if (points.Count == 0)
        {
            problems.Add(
                $"'{feature.Name}' is not checked for drift: the reference dataset has no stored distribution for column '{column.Name}'. Either the dataset has too many columns, or it was imported by a release that did not store distributions. Import the dataset again."
            );
            return feature with
            {
                Center = statistics.Mean,
                Spread = statistics.StandardDeviation is > 0 and var deviation ? deviation : null,
            };
        }

        // Booleans and pixels cannot leave their range. Validation, whose columns have no datatype, adds its own outer bins.
        var isolatesTies =
            feature.Datatype.Length > 0
            && column.Kind is not (ColumnKind.Boolean or ColumnKind.Image);
        return Binned(feature, points, bins, statistics.StandardDeviation ?? 0, isolatesTies);
    }

    private static FeatureProfile Binned(
        FeatureProfile feature,
        IReadOnlyList<QuantilePoint> points,
        int bins,
        double deviation,
        bool isolatesTies
    )
    {
        var edges = QuantileBins.Edges(points, bins);
        if (isolatesTies)
            edges = QuantileBins.IsolateTies(edges, points, bins, feature.Datatype);

        var range = QuantilePoints.ValueAt(points, 0.75) - QuantilePoints.ValueAt(points, 0.25);
        var spread = range > 0 ? range / NormalRange : deviation;
        return feature with
        {
            Edges = edges,
            Expected = QuantileBins.Count(points, edges),
            Center = QuantilePoints.ValueAt(points, 0.5),
            Spread = spread > 0 ? spread : null,
        };
    }

    internal static IReadOnlyList<QuantilePoint> Points(
        DatasetColumn column,
        ColumnStatistics statistics
    ) =>
        column.Kind switch
        {
            // The model takes nullable booleans as numbers.
            ColumnKind.Boolean => QuantilePoints.Of(
                statistics.Values.Select(v => (bool.Parse(v.Value) ? 1.0 : 0, v.Count))
            ),
            ColumnKind.Integer when !statistics.ValuesTruncated => QuantilePoints.Of(
                statistics.Values.Select(v =>
                    (double.Parse(v.Value, CultureInfo.InvariantCulture), v.Count)
                )
            ),
            _ => statistics.Quantiles,
        };

    /// <summary>Returns the fraction of true values in a boolean column.</summary>
    private static double? Share(DatasetColumn column, IReadOnlyList<QuantilePoint> points)
    {
        if (column.Kind != ColumnKind.Boolean || points.Count == 0)
            return null;
        var no = points[0].Value == 0 ? points[0].Rank : 0;
        return 1 - ((double)no / points[^1].Rank);
    }

    private static string Key(FeatureProfile[] features, int windowSeconds, string plans)
    {
        var text = JsonSerializer.Serialize(
            new
            {
                windowSeconds,
                features = features.Select(f => new
                {
                    f.Name,
                    f.IsOutput,
                    f.Scale,
                    f.Largest,
                    f.Edges,
                    f.Categories,
                    f.Expected,
                    f.CategoriesComplete,
                }),
            }
        );
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text + plans)))[
            ..16
        ];
    }
}
