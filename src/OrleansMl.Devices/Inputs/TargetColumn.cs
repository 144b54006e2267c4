using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Values;
using static System.FormattableString;

namespace OrleansMl.Devices.Inputs;

/// <summary>A column of labels or numeric targets.</summary>
internal sealed class TargetColumn(DeviceTarget target)
    : Column(
        target.Name,
        target.Tensor,
        target.Classes is null ? target.Datatype ?? "FP32" : "INT64"
    )
{
    private const int MaxListed = 20;

    private readonly Vocabulary _classes = Vocabulary.Of(target.Classes ?? []);

    private readonly TensorColumn? _vector = target.Shape is null
        ? null
        : new(
            new DeviceInput
            {
                Name = target.Name,
                Type = DeviceInput.TensorType,
                Tensor = target.Tensor,
                Datatype = "FP32",
                Shape = target.Shape,
            }
        );

    public override bool Accepts(string word) => _classes.IndexOf(word) >= 0;

    protected override Cell Encode(object? value)
    {
        if (_vector is not null)
            return _vector.Read(value);
        if (Type is TensorElementType.String)
            return new Cell(
                [],
                default,
                [
                    ValueText.Normalize(
                        RawValue.ToText(value)
                            ?? throw RawValue.Mismatch("a string of labels", value)
                    ),
                ]
            );
        if (target.Classes is not { } classes)
            return new Cell(
                [],
                Elements.Pack(new[] { RawValue.Parse(value, isBoolean: false) }, Type)
            );
        if (RawValue.ToText(value) is { } label && _classes.IndexOf(label) is >= 0 and var index)
            return new Cell([], BitConverter.GetBytes((long)index));

        var more =
            classes.Count > MaxListed ? Invariant($" and {classes.Count - MaxListed} more") : "";
        throw RawValue.Mismatch(
            $"one of the classes {string.Join(", ", classes.Take(MaxListed))}{more}",
            value
        );
    }
}
