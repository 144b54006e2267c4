using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Architectures.Regression;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Resolves one output feature.</summary>
internal static class HeadPlanner
{
    private const int MaxClasses = 10_000;
    private const int ProjectionHidden = 128;
    private const int ProjectionWidth = 64;

    /// <summary>The plan, or null when errors were reported.</summary>
    /// <param name="path">The feature's path in the configuration.</param>
    /// <param name="width">The combiner's output width.</param>
    /// <param name="then">The corresponding head of the base model, or null.</param>
    /// <param name="fixedClasses">The classes of an imported graph's scores, in their order; null: the dataset decides.</param>
    public static HeadPlan? Plan(
        OutputFeatureConfig output,
        string path,
        int width,
        PlannedColumns columns,
        HeadPlan? then = null,
        IReadOnlyList<string>? fixedClasses = null
    )
    {
        if (output.Type is FeatureType.Representation)
            return Representation(output, width);
        var column = columns.Find(
            output.Column,
            output.Type is FeatureType.Vector ? FeatureType.Tensor : output.Type,
            path
        );
        if (column is null)
            return null;
        var head = new HeadPlan
        {
            Name = output.Name,
            Column = column.Name,
            Source = column.Column,
            Type = output.Type is FeatureType.Ordinal ? FeatureType.Category : output.Type,
            IsOrdered = output.Type is FeatureType.Ordinal,
            Layers = [new LinearLayer(width, 1)],
            Loss = output.Loss.Kind,
            LabelSmoothing = (float)output.Loss.LabelSmoothing,
            HuberDelta = (float)output.Loss.HuberDelta,
            Share = output.Loss.Kind is LossKind.Quantile ? (float)output.Loss.Share : null,
            VariancePower = output.Loss.VariancePower,
            Weight = (float)output.Weight,
        };
        var planned = head.Type switch
        {
            FeatureType.Category => Category(
                head,
                output,
                column,
                width,
                [.. fixedClasses ?? Classes(column, then)]
            ),
            FeatureType.Binary => Binary(head, output, column),
            FeatureType.Vector => Vector(head, output, column, width, then),
            FeatureType.Number when head.VariancePower is not null => LogLinks.Plan(head, column),
            FeatureType.Number => Number(head, output, column, then),
            _ => throw new NotSupportedException($"An output of type {head.Type} has no plan."),
        };
        return planned is null ? null : ThresholdPlanner.Plan(planned, output, column, then);
    }

    /// <summary>Plans a projection head for contrastive training, so that information the loss ignores is discarded there and not in the representation.</summary>
    private static HeadPlan Representation(OutputFeatureConfig output, int width) =>
        new()
        {
            Name = output.Name,
            Column = output.Name,
            Type = output.Type,
            Layers =
            [
                new LinearLayer(width, ProjectionHidden, Bias: false),
                new BatchNorm1dLayer(ProjectionHidden),
                new ActivationLayer(ActivationKind.Relu),
                new LinearLayer(ProjectionHidden, ProjectionWidth),
            ],
            Loss = output.Loss.Kind,
            Temperature = (float)output.Loss.Temperature,
            Weight = (float)output.Weight,
        };

    private static HeadPlan? Category(
        HeadPlan head,
        OutputFeatureConfig output,
        PlannedColumn column,
        int width,
        List<string> classes
    )
    {
        if (column.Splits.Any(s => s.ValuesTruncated))
            return column.Reject<HeadPlan>(
                "column",
                $"'{column.Name}' has too many distinct values to be used as classes (more than {column.Train.Values.Count:N0}); if it is numeric, use type: number."
            );
        if (head.IsOrdered && !TryOrder(classes, output, column))
            return null;
        if (column.TrainCounts.Count < 2)
            return column.Reject<HeadPlan>(
                "column",
                $"'{column.Name}' has the same value '{column.TrainCounts.Keys.FirstOrDefault()}' in all training rows; a classifier needs two or more classes."
            );
        if (classes.Count > MaxClasses)
            return column.Reject<HeadPlan>(
                "column",
                $"'{column.Name}' has {classes.Count:N0} classes, but at most {MaxClasses:N0} are allowed; if it is numeric, use type: number."
            );
        return head with
        {
            Layers = [new LinearLayer(width, classes.Count)],
            Classes = classes,
            IntegerClasses = column.Kind is ColumnKind.Integer,
            ClassWeights = ClassWeights(
                output.Loss,
                classes,
                [
                    .. classes.Select(c =>
                        column.TrainCounts.GetValueOrDefault(column.FormatValue(c))
                    ),
                ],
                column
            ),
        };
    }

    /// <summary>
    /// Returns the labels of all splits, sorted numerically or as strings, retaining the base model's classes. Labels absent from the training
    /// split cannot be learned, but including them lets their rows count as errors.
    /// </summary>
    private static List<string> Classes(PlannedColumn column, HeadPlan? then)
    {
        var isInteger = column.Kind is ColumnKind.Integer;
        var known = then is { Type: FeatureType.Category } && then.IntegerClasses == isInteger;
        var labels = column
            .Splits.SelectMany(s => s.Values)
            .Select(v => column.FormatValue(v.Value))
            .Where(label => !known || Vocabulary.Of(then!.Classes).IndexOf(label) < 0)
            .Concat(known ? then!.Classes : [])
            .Distinct();
        return
        [
            .. isInteger
                ? labels.OrderBy(v => long.Parse(v, CultureInfo.InvariantCulture))
                : labels.Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>Sorts labels in the configured order. Integers default to numeric order.</summary>
    private static bool TryOrder(
        List<string> classes,
        OutputFeatureConfig output,
        PlannedColumn column
    )
    {
        var order = output.Order.ToList();
        if (order.Count == 0)
            return column.Kind is ColumnKind.Integer
                || column.Reject<bool>(
                    "type",
                    $"the labels of '{column.Name}' have no natural order; list them from lowest to highest under 'order' ({string.Join(", ", classes.Take(5).Select(label => $"'{label}'"))}{(classes.Count > 5 ? ", …" : "")})."
                );
        if (classes.Find(label => !order.Contains(label)) is { } missing)
            return column.Reject<bool>(
                "order",
                $"the label '{missing}' occurs in '{column.Name}' but is not listed in 'order'{NearestName.Hint(missing, order)}"
            );
        classes.Sort((a, b) => order.IndexOf(a).CompareTo(order.IndexOf(b)));
        return true;
    }

    private static HeadPlan? Binary(HeadPlan head, OutputFeatureConfig output, PlannedColumn column)
    {
        if (BinaryCounts.Of(column) is not { } counts)
            return null;
        if (counts.False == 0 || counts.True == 0)
            return column.Reject<HeadPlan>(
                "column",
                $"'{column.Name}' is {(counts.True > 0 ? "true" : "false")} in all training rows; a classifier needs examples of both classes."
            );
        return head with
        {
            ClassWeights = ClassWeights(
                output.Loss,
                ["false", "true"],
                [counts.False, counts.True],
                column
            ),
        };
    }

    private static HeadPlan? Number(
        HeadPlan head,
        OutputFeatureConfig output,
        PlannedColumn column,
        HeadPlan? then
    )
    {
        if (then is { Type: FeatureType.Number })
        {
            head = head with
            {
                TargetShift = then.TargetShift,
                TargetScale = then.TargetScale,
                TargetOffset = then.TargetOffset,
            };
            return then.TargetOffset is null && TargetPrecision.NeedsDouble(column.Train)
                ? TargetPrecision.WithOffset(head, then.TargetShift)
                : head;
        }

        var scaling = Scaling.Of(column.Train, output.Preprocessing.Scaling);
        if (!float.IsFinite((float)scaling.Shift))
            return column.Reject<HeadPlan>(
                "column",
                $"'{column.Name}' has values outside the range of 32-bit floats; rescale the column before importing it."
            );
        var offset = TargetPrecision.NeedsDouble(column.Train) ? column.Train.Mean : null;
        return head with
        {
            TargetOffset = offset,
            // Without scaling the shift is 0, and the offset alone centers the target.
            TargetShift = scaling.Shift == 0 ? 0 : (float)(scaling.Shift - (offset ?? 0)),
            TargetScale = scaling.FiniteScale,
        };
    }

    private static HeadPlan? Vector(
        HeadPlan head,
        OutputFeatureConfig output,
        PlannedColumn column,
        int width,
        HeadPlan? then
    )
    {
        if (column.Column.Shape.Any(length => length < 0))
            return column.Reject<HeadPlan>(
                "column",
                $"a target must have one shape in all rows, but '{column.Name}' is {Datasets.DatasetSchemas.Describe(column.Column)}. For targets of varying length, let the model compute its loss (type: loss)."
            );

        head = head with { Type = FeatureType.Number, Shape = column.Column.Shape };
        var scaling = Scaling.Of(column.Train, output.Preprocessing.Scaling);
        return head with
        {
            Layers = [new LinearLayer(width, head.TargetWidth())],
            TargetShift = then?.TargetShift ?? (float)scaling.Shift,
            TargetScale = then?.TargetScale ?? scaling.FiniteScale,
        };
    }

    /// <summary>Returns the class weights; empty if uniform.</summary>
    public static List<float> ClassWeights(
        LossConfig loss,
        IReadOnlyList<string> classes,
        IReadOnlyList<long> counts,
        PlannedColumn column
    )
    {
        if (loss.ClassWeights.Weighting is ClassWeighting.None)
            return [];
        if (loss.ClassWeights.Weighting is ClassWeighting.Balanced)
        {
            var rows = (double)counts.Sum();
            var present = counts.Count(c => c > 0);
            return [.. counts.Select(c => c == 0 ? 1 : (float)(rows / (present * (double)c)))];
        }
        foreach (var label in loss.ClassWeights.Given.Keys.Where(l => !classes.Contains(l)))
        {
            column.Reading.ReportKey(
                column.Path + ".loss.class_weights",
                label,
                $"no row has the label '{label}'{NearestName.Hint(label, classes)}"
            );
        }
        var weights = classes
            .Select(c => (float)loss.ClassWeights.Given.GetValueOrDefault(c, 1))
            .ToList();
        if (weights.All(w => w == 0))
        {
            column.Reading.ReportKey(
                column.Path + ".loss",
                "class_weights",
                "all class weights are 0, so the model cannot be trained; set at least one above 0."
            );
        }
        return weights;
    }
}
