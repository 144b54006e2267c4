using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Contracts.Federated;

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

    private readonly Dictionary<string, Cell> _classes = (target.Classes ?? [])
        .Index()
        .DistinctBy(label => label.Item)
        .ToDictionary(
            label => label.Item,
            label => new Cell([], BitConverter.GetBytes((long)label.Index))
        );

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

    public override bool Accepts(string word) => _classes.ContainsKey(word);

    protected override Cell Encode(object? value)
    {
        if (_vector is not null)
            return _vector.Read(value);
        if (Type is TensorElementType.String)
            return new Cell(
                [],
                default,
                [RawValue.ToText(value) ?? throw RawValue.Mismatch("a string of labels", value)]
            );
        if (target.Classes is not { } classes)
            return new Cell([], Elements.Pack(new[] { value }, Type));
        if (RawValue.ToText(value) is { } label && _classes.TryGetValue(label, out var cell))
            return cell;
        if (
            classes is ["false", "true"] or ["0", "1"]
            && RawValue.ToNumber(value) is (0 or 1) and var flag
        )
            return _classes[classes[(int)flag]];

        var more = classes.Count > MaxListed ? $" and {classes.Count - MaxListed} more" : "";
        throw RawValue.Mismatch(
            $"one of the classes {string.Join(", ", classes.Take(MaxListed))}{more}",
            value
        );
    }
}
