using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Federated.Core.Measurements;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Federated.Core.Tables;

/// <summary>Plans the model of a job that starts from its features, from the statistics of its devices.</summary>
public static class DeclaredModels
{
    private const int TextBuckets = 4_096;

    /// <summary>Single precision resolves a range well enough while its values are at most this many times its length.</summary>
    private const double MaxSingleOffset = 1_024;

    /// <summary>A class that the statistics missed starts with the probability of this many examples.</summary>
    private const double PriorExamples = 0.5;

    /// <summary>A stored range has single precision, which must not put its own ends outside it.</summary>
    private const double RangeRounding = 1.0001;

    /// <param name="devices">The fewest devices that the statistics can come from.</param>
    public static DeclaredStart Create(
        TableFeatures features,
        FederatedStatistics statistics,
        int devices
    )
    {
        var columns = statistics.Columns.ToDictionary(
            column => column.Column.Name,
            column => new ColumnDistribution(column, statistics, devices)
        );
        var plan = Plan(features, columns);
        var head = plan.Heads[0];
        var prior = PriorExamples / Math.Max(statistics.Examples, devices);
        var logits = Array.ConvertAll(columns[head.Column].Fractions, fraction =>
            (float)Math.Log(fraction + prior)
        );
        return new(
            PlanFile.Write(plan),
            head.Type switch
            {
                FeatureType.Number => [0],
                FeatureType.Binary => [logits[1] - logits[0]],
                _ => logits,
            }
        );
    }

    /// <summary>
    /// Narrows the range by which devices scale their errors, if it is the target's declared one. In a generous range, the squared errors
    /// would be rounded to 0, or drown in privacy noise.
    /// </summary>
    public static FederatedSpec NarrowEvaluation(
        FederatedSpec spec,
        FederatedStatistics? statistics
    )
    {
        if (
            TableFeatures.Of(spec.Model) is not { Outputs: [{ Min: not null } output] }
            || spec.Evaluation is not { } evaluation
            || (evaluation.TargetMin, evaluation.TargetMax) != (output.Min, output.Max)
            || statistics?.Columns.FirstOrDefault(each =>
                each.Column.Name == (output.Column ?? output.Name)
            )
                is not { } target
        )
            return spec;

        var (min, max) = new ColumnDistribution(
            target,
            statistics,
            spec.Cohort.Quorum
        ).FindTargetRange();
        return spec with { Evaluation = evaluation with { TargetMin = min, TargetMax = max } };
    }

    /// <summary>Gives an evaluation without a range the one that was declared for the start's target, narrowed in the same way.</summary>
    public static FederatedSpec InheritEvaluationRange(FederatedSpec spec, ModelPlan? start)
    {
        if (
            spec.Evaluation is not { TargetMin: null } evaluation
            || start?.Heads is not [{ ScaledRange: [var low, var high] } head]
        )
            return spec;

        return spec with
        {
            Evaluation = evaluation with { TargetMin = Unscale(low), TargetMax = Unscale(high) },
        };

        double Unscale(double end) =>
            (head.TargetOffset ?? 0)
            + head.TargetShift
            + (
                head.TargetScale
                * RangeRounding
                * Math.Clamp(end, -ColumnDistribution.TargetReach, ColumnDistribution.TargetReach)
            );
    }

    /// <summary>Returns the largest plan that any statistics could give.</summary>
    internal static ModelPlan PlanLargest(TableFeatures features)
    {
        var statistics = new FederatedStatistics { Examples = 0, Columns = [] };
        return Plan(
            features,
            features
                .ToStatistics(isPrivate: false)
                .Columns.ToDictionary(
                    column => column.Name,
                    column => new ColumnDistribution(Even(column), statistics, devices: 1)
                )
        );

        static FederatedColumn Even(StatisticsColumn column)
        {
            var even = new FederatedColumn
            {
                Column = column,
                Counts = [.. Enumerable.Repeat(1.0, column.Bins ?? column.Values.Count)],
                Mean = (column.Min + column.Max) / 2,
                StandardDeviation = (column.Max - column.Min) / Math.Sqrt(12),
            };
            return even with { Histogram = JoinedHistogram.OfEqualBins(even) };
        }
    }

    private static ModelPlan Plan(
        TableFeatures features,
        Dictionary<string, ColumnDistribution> columns
    )
    {
        List<InputPlan> inputs = [.. features.Inputs.Select(input => PlanInput(input, columns))];
        var width = inputs.Sum(input => input.Width);
        List<Layer> combiner = [];
        foreach (var hidden in features.Hidden)
        {
            combiner.Add(new LinearLayer(width, hidden));
            combiner.Add(new ActivationLayer(ActivationKind.Relu));
            width = hidden;
        }
        return new(inputs, combiner, width, [PlanHead(features.Outputs[0], width, columns)]);
    }

    // One cohort cannot show that no device lacks a value, so every input is optional.
    private static InputPlan PlanInput(
        DeclaredInput input,
        Dictionary<string, ColumnDistribution> columns
    )
    {
        var column = input.Column ?? input.Name;
        switch (input.Type)
        {
            case FeatureType.Number:
                var number = Transform(input, columns[column]);
                return new(input.Name, column, number, [], number.Width);
            case FeatureType.Category:
                List<string> values = [.. input.Values!.Select(MeasurementPlans.Normalize), ""];
                var category = new CategoryTransform(
                    FromInteger: false,
                    values,
                    AllowsMissing: true
                )
                {
                    Complete = true,
                };
                var count = values.Count + 1;
                return new(input.Name, column, category, [new OneHotLayer(count)], count);
            case FeatureType.Binary:
                var binary = new BinaryTransform(Fill: false, AllowsMissing: true);
                return new(input.Name, column, binary, [], Width: 1)
                {
                    Source = new() { Name = column, Kind = Contracts.Datasets.ColumnKind.Boolean },
                };
            default:
                var text = new TextTransform(TextBuckets, AllowsMissing: true) { IsTfIdf = true };
                return new(input.Name, column, text, [], text.Width);
        }
    }

    private static NumberTransform Transform(DeclaredInput input, ColumnDistribution values) =>
        new(values.Center, values.Center, values.Scale, AllowsMissing: true)
        {
            Datatype = NeedsDouble(input.Min!.Value, input.Max!.Value) ? "FP64" : "FP32",
            FlagsMissing = true,
            Ramps = values.ToRamps(),
        };

    private static HeadPlan PlanHead(
        DeclaredOutput output,
        int width,
        Dictionary<string, ColumnDistribution> columns
    )
    {
        var head = new HeadPlan
        {
            Name = output.Name,
            Column = output.Column ?? output.Name,
            Type = output.Type,
            Layers = [new LinearLayer(width, Math.Max(1, output.Classes.Count))],
            Classes = output.Classes,
            Loss = output.Type switch
            {
                FeatureType.Number => LossKind.MeanSquared,
                FeatureType.Binary => LossKind.BinaryCrossEntropy,
                _ => LossKind.CrossEntropy,
            },
        };
        if (output is not { Min: { } min, Max: { } max })
            return head;

        var (center, scale) = columns[head.Column].DescribeTarget();
        var hasOffset = NeedsDouble(min, max);
        return head with
        {
            TargetOffset = hasOffset ? center : null,
            TargetShift = hasOffset ? 0 : (float)center,
            TargetScale = (float)scale,
            ScaledRange = [(float)((min - center) / scale), (float)((max - center) / scale)],
        };
    }

    private static bool NeedsDouble(double min, double max) =>
        Math.Max(Math.Abs(min), Math.Abs(max)) > MaxSingleOffset * (max - min);
}
