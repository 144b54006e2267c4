using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Profiles;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>An input with one value per row, and how the incident detector encodes its live values and its reference column alike.</summary>
public sealed class SampledInput
{
    private const int MaxIntegerValues = 50;

    // Null without reference rows, in which case categories are hashed.
    private readonly FeatureProfile? _feature;
    private readonly ModelInput _input;

    private SampledInput(FeatureProfile feature, TensorSignature tensor, DatasetColumn column)
    {
        _feature = feature;
        _input = new ModelInput(tensor);
        Column = column;

        // Small integers, such as hours, keep their order. Large sets of them are identifiers.
        var isText = tensor.Datatype == TensorDatatypes.Bytes;
        var isOpaque =
            column.Kind is ColumnKind.Date || (!isText && tensor.Values.Count > MaxIntegerValues);
        Sampled = (feature with { IsCategory = isText, Column = column.Name }).ToSampled(isOpaque);
    }

    private SampledInput(TensorSignature tensor)
    {
        _input = new ModelInput(tensor);
        var name = tensor.Column ?? tensor.Name;
        var isText = tensor.Datatype == TensorDatatypes.Bytes;
        var isDate = tensor.Kind is ColumnKind.Date;
        Column = new()
        {
            Name = name,
            Kind =
                isText ? ColumnKind.Text
                : isDate ? ColumnKind.Date
                : ColumnKind.Number,
        };

        var isOpaque =
            isDate
            || (
                !isText
                && (tensor.Values.Count > MaxIntegerValues || ColumnNameHints.IsIdentifier(name))
            );
        var categories =
            tensor.Values.Count > 0
                ? tensor.Values
                : Enumerable
                    .Range(1, ProfileBuilder.MaxCategories)
                    .Select(rank => FormattableString.Invariant($"category {rank}"));
        Sampled = new(name)
        {
            IsOpaque = isOpaque,
            Categories =
                isText && !isOpaque ? [.. categories.Take(ProfileBuilder.MaxCategories)] : [],
        };
    }

    /// <summary>The input without column names of which this is a column; null for other inputs.</summary>
    public string? Matrix { get; private init; }

    /// <summary>The training data's statistics, for an input without reference rows; otherwise null.</summary>
    public ColumnStatistics? Summary { get; private init; }

    /// <summary>The distribution of a number in <see cref="Summary"/>.</summary>
    internal IReadOnlyList<QuantilePoint> Quantiles { get; private init; } = [];

    public TensorSignature Tensor => _input.Signature;

    public DatasetColumn Column { get; }

    public SampledColumn Sampled { get; }

    /// <summary>Returns null unless the input takes one value per row from the column.</summary>
    internal static SampledInput? Of(
        FeatureProfile feature,
        TensorSignature tensor,
        DatasetColumn column
    )
    {
        var isReadable =
            column.Kind is not ColumnKind.Text || tensor.Datatype == TensorDatatypes.Bytes;
        return IsSingle(tensor, column.Kind) && isReadable ? new(feature, tensor, column) : null;
    }

    /// <summary>Returns an input whose history is learned from requests; null unless it takes one value per row.</summary>
    internal static SampledInput? OfTraffic(
        TensorSignature tensor,
        string? matrix,
        (DatasetColumn Column, ColumnStatistics Statistics)? training
    )
    {
        if (!IsSingle(tensor, tensor.Kind))
            return null;
        if (training is not var (column, statistics))
            return new(tensor) { Matrix = matrix };

        return new(tensor)
        {
            Summary = ProfileBuilder.SpelledFor(tensor, column, statistics),
            Quantiles = ProfileBuilder.Points(column, statistics),
        };
    }

    /// <summary>Encodes a category as the model receives it.</summary>
    internal float Encode(string? category) =>
        string.IsNullOrEmpty(category) ? float.NaN
        : Sampled.IsOpaque ? 0
        : _feature?.CodeOf(category) ?? CategoryHash.Of(category);

    internal float Encode(double number) =>
        Sampled.IsOpaque && !double.IsNaN(number)
            ? 0
            : (float)Math.Clamp(number, float.MinValue, float.MaxValue);

    /// <summary>Encodes a row of the reference column.</summary>
    internal float Encode(ColumnBatch values, int row)
    {
        if (Tensor.Datatype == TensorDatatypes.Bytes)
        {
            var text = values.Numbers is { } all
                ? (double.IsNaN(all[row]) ? null : FormattableString.Invariant($"{all[row]}"))
                : CategoryText.Of(Column, values, row);
            return Encode(text is null || Sampled.IsOpaque ? text : _input.Spell(text));
        }
        return Encode(values.NumberAt(row));
    }

    private static bool IsSingle(TensorSignature tensor, ColumnKind? kind) =>
        tensor is { Optional: false, Preprocessed: false, Shape: [_] or [_, 1] }
        && kind
            is not (
                ColumnKind.Image
                or ColumnKind.ImageFile
                or ColumnKind.Vector
                or ColumnKind.Tensor
            );
}
