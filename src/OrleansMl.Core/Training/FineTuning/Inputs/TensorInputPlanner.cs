using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.FineTuning.Inputs;

/// <summary>Connects a tensor column to an input of an imported graph.</summary>
internal static class TensorInputPlanner
{
    private const int MaxElements = 1 << 24;

    /// <summary>Returns the feature, or null when an error was reported.</summary>
    /// <param name="range">The values that the input takes; null for any number.</param>
    public static InputPlan? Plan(
        InputFeatureConfig feature,
        PlannedColumn column,
        TensorSignature tensor,
        GraphInputRange? range
    )
    {
        var shape = column.Column.Shape;
        var largest = TensorColumns.LargestShape(column.Splits);
        var isRagged = shape.Contains(TensorColumns.Variable);
        List<long> row = [.. tensor.Shape.Skip(1)];
        if (
            isRagged
                ? row.Count != shape.Count
                    || row.Zip(shape).Any(size => size.First >= 0 && size.First != size.Second)
                : RowShapes.Fit(row, shape) is null
        )
            return column.Reject<InputPlan>(
                "column",
                $"the graph's input '{tensor.Name}' has the shape {GraphText.Shape(row)}, but '{column.Name}' is {DatasetSchemas.Describe(column.Column)}.{(isRagged ? " A length that varies by row needs a dynamic dimension; export the model with one, or pad the column." : "")}"
            );
        if (column.Splits.All(split => split.MaximumShape is null))
            return column.Reject<InputPlan>(
                "column",
                $"differentially private training does not support tensor columns, such as '{column.Name}'; pad it to a vector."
            );
        if (
            largest.Aggregate(1.0, (product, length) => product * length)
            is var size
                and (0 or > MaxElements)
        )
            return column.Reject<InputPlan>(
                "column",
                $"expected 1 to {MaxElements:N0} values in a padded row of '{column.Name}', got {size:N0}."
            );

        var configured = (feature.Preprocessing as TensorPreprocessing)?.PadValue;
        var padValue = configured
            ?? TensorTransform.DefaultPadValue(
                tensor.Name,
                range is { High: > byte.MaxValue, Low: < 0 }
            );
        if (range?.Contains(padValue) is false)
            return column.Reject<InputPlan>(
                "preprocessing",
                $"the graph's input '{tensor.Name}' takes {range.Meaning} from {range.Low:0} to {range.High:0}, but pad_value is {padValue}."
            );

        var transform = new TensorTransform(largest, padValue)
        {
            IsRagged = isRagged,
            IsPadValueSet = configured is not null,
            HasLargeIntegers =
                column.Column.Datatype is TensorColumns.Integers
                && column.Splits.Any(split =>
                    split
                        is { Minimum: <= -TensorColumns.ExactFloatLimit }
                            or { Maximum: >= TensorColumns.ExactFloatLimit }
                ),
            Dimensions = row.Count == shape.Count ? [.. tensor.Dimensions?.Skip(1) ?? []] : [],
        };
        return new InputPlan(feature.Name, column.Name, transform, [], transform.Width)
        {
            Source = column.Column,
        };
    }

    /// <summary>Describes how an input is padded.</summary>
    public static string Describe(InputPlan input, TensorTransform transform) =>
        $"'{input.Column}' is padded with {transform.PadValue} to the longest row of each batch{(transform.IsPadValueSet ? "" : " (preprocessing.pad_value)")}.";
}
