using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Adversarial;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>A feature with the changes that keep its values valid.</summary>
/// <param name="Index">Its position among the rows' columns.</param>
/// <param name="Role">How it changes.</param>
internal sealed record AttackedFeature(int Index, DatasetColumn Column, FeatureRole Role)
{
    private const int MaxValues = 20;
    private const int MaxExamined = 2_000;

    /// <summary>The valid range of an image or a number; otherwise null.</summary>
    public PerturbationRange? Range { get; init; }

    /// <summary>The most frequent values of a category.</summary>
    public IReadOnlyList<string> Values { get; init; } = [];

    /// <summary>The number of elements per row.</summary>
    public int Width { get; } = ColumnRows.WidthOf(Column);

    /// <summary>Describes every feature of a report.</summary>
    public static AttackedFeature[] Of(ReportContext context)
    {
        var rows = context.Background.FirstColumns(context.Features.Count);
        var known = rows.Schema.All(column => column.Kind is ColumnKind.Image)
            ? rows
            : rows.Sample(MaxExamined, context.Seed);
        return [.. context.Features.Select((column, i) => Of(context, i, column, known))];
    }

    /// <summary>Whether its values can change at some ε.</summary>
    public bool MovesAt(double epsilon) => Range?.RadiusAt(epsilon) > 0;

    private static AttackedFeature Of(
        ReportContext context,
        int index,
        DatasetColumn column,
        ReportRows known
    )
    {
        var feature = new AttackedFeature(index, column, FeatureRole.Fixed);
        if (
            column.Kind is ColumnKind.Date or ColumnKind.ImageFile
            || context.TokenColumns.Contains(column.Name)
        )
            return feature;
        if (column.Kind is ColumnKind.Image)
            return feature with { Role = FeatureRole.Image, Range = PerturbationRange.Pixels };

        var values = known.Columns[index];
        if (column.Kind is not (ColumnKind.Text or ColumnKind.Boolean))
        {
            var range = context.Dataset is { } dataset
                ? PerturbationRange.Of(dataset, column.Name)
                : null;
            range ??= Measure(values, known.Count * feature.Width, column);
            if (range is null)
                return feature;
            if (
                column.Kind is ColumnKind.Vector
                || !IsCoded(context, column, range, values, known.Count)
            )
                return feature with { Role = FeatureRole.Number, Range = range };
        }

        var texts = Enumerable
            .Range(0, known.Count)
            .Select(row => ColumnElements.Text(values, row))
            .OfType<string>()
            .ToList();
        if (IsFreeText(context, column, texts))
            return feature with { Role = FeatureRole.Text };

        var frequent = texts.CountBy(text => text).OrderByDescending(pair => pair.Value);
        return feature with
        {
            Role = texts.Count == 0 ? FeatureRole.Fixed : FeatureRole.Category,
            Values = [.. frequent.Take(MaxValues).Select(pair => pair.Key)],
        };
    }

    /// <summary>Whether numbers stand for categories: the model treats them so, or they are only 0 and 1.</summary>
    private static bool IsCoded(
        ReportContext context,
        DatasetColumn column,
        PerturbationRange range,
        ColumnBatch values,
        int rows
    )
    {
        if (TransformOf(context, column) is CategoryTransform or BinaryTransform)
            return true;

        var input = PackedInputs
            .Expand(context.Version.Signature)
            .Inputs.FirstOrDefault(input => (input.Column ?? input.Name) == column.Name);
        if (input is { Values.Count: > 0 } or { Datatype: "BOOL" or "BYTES" })
            return true;

        return range is { Minimum: 0, Maximum: 1 }
            && Enumerable
                .Range(0, rows)
                .All(row => ColumnElements.Number(values, row) is 0 or 1 or double.NaN);
    }

    private static bool IsFreeText(ReportContext context, DatasetColumn column, List<string> texts)
    {
        if (
            context.Version.Signature.Inputs.Any(input =>
                input.Preprocessed && (input.Column ?? input.Name) == column.Name
            )
        )
            return true;
        if (TransformOf(context, column) is { } transform)
            return transform is TextTransform;
        return texts.Distinct().Count() > texts.Count / 2
            && texts.Average(text => ColumnElements.Words(text).Length) >= 3;
    }

    private static InputTransform? TransformOf(ReportContext context, DatasetColumn column) =>
        context.Plan?.Inputs.FirstOrDefault(input => input.Column == column.Name)?.Transform;

    // A feature that was joined from a feature view has no statistics in the dataset.
    private static PerturbationRange? Measure(ColumnBatch values, int count, DatasetColumn column)
    {
        var numbers = Enumerable
            .Range(0, count)
            .Select(i => ColumnElements.Number(values, i))
            .Where(double.IsFinite)
            .ToList();
        if (numbers.Count == 0)
            return null;

        var mean = numbers.Average();
        var deviation = Math.Sqrt(numbers.Average(number => (number - mean) * (number - mean)));
        return double.IsFinite(deviation)
            ? new(deviation, numbers.Min(), numbers.Max(), column.Kind is ColumnKind.Integer)
            : null;
    }
}
