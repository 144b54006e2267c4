using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>An input with one value per row, and how the incident detector encodes its live values and its reference column alike.</summary>
public sealed class SampledInput
{
    private const int MaxIntegerValues = 50;

    private readonly FeatureProfile _feature;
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
        var isSingle =
            tensor is { Optional: false, Preprocessed: false, Shape: [_] or [_, 1] }
            && column.Kind
                is not (
                    ColumnKind.Image
                    or ColumnKind.ImageFile
                    or ColumnKind.Vector
                    or ColumnKind.Tensor
                );
        var isReadable =
            column.Kind is not ColumnKind.Text || tensor.Datatype == TensorDatatypes.Bytes;
        return isSingle && isReadable ? new(feature, tensor, column) : null;
    }

    /// <summary>Encodes a category as the model receives it.</summary>
    internal float Encode(string? category) =>
        string.IsNullOrEmpty(category) ? float.NaN
        : Sampled.IsOpaque ? 0
        : _feature.CodeOf(category);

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
}
