using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Tensors;

/// <summary>Parses ground-truth values like model inputs: by the type used in training, regardless of their JSON representation.</summary>
public sealed class GroundTruthValues
{
    private readonly ModelInput _target;

    /// <param name="output">The output with the predicted value itself.</param>
    /// <param name="labels">The class labels; empty for a boolean or numeric target.</param>
    public GroundTruthValues(TensorSignature output, IReadOnlyList<string> labels)
    {
        ArgumentNullException.ThrowIfNull(output);
        ArgumentNullException.ThrowIfNull(labels);
        _target = new ModelInput(
            output with
            {
                Datatype = labels.Count > 0 ? TensorDatatypes.Bytes : output.Datatype,
                Values = labels,
                Kind = null,
                AllowsMissing = false,
            }
        );
    }

    /// <summary>Reads a class label, or null if missing. Labels unknown to the model are returned unchanged.</summary>
    public string? Label(JsonElement value) =>
        Read(value) is { } element ? Encoding.UTF8.GetString(element.AsSpan(sizeof(uint))) : null;

    /// <summary>Reads a boolean, or null if missing.</summary>
    public bool? ReadBoolean(JsonElement value) =>
        Read(value) is { } element ? element[0] != 0 : null;

    /// <summary>Reads a number, or null if missing.</summary>
    public double? Number(JsonElement value) =>
        Read(value) is not { } element ? null
        : _target.Size == sizeof(float) ? BinaryPrimitives.ReadSingleLittleEndian(element)
        : BinaryPrimitives.ReadDoubleLittleEndian(element);

    private byte[]? Read(JsonElement value)
    {
        var text = Encoding.UTF8.GetBytes(
            value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText()
        );
        var target = new byte[ModelInput.ElementBytes + text.Length];
        var isRead = value.ValueKind switch
        {
            JsonValueKind.True => _target.TryWrite(true, text, target, out var written)
                && Cut(written),
            JsonValueKind.False => _target.TryWrite(false, text, target, out var written)
                && Cut(written),
            JsonValueKind.Number => _target.TryWriteNumber(text, target, out var written)
                && Cut(written),
            JsonValueKind.String => text.Length > 0
                && _target.TryWrite(text, target, out var written)
                && Cut(written),
            _ => false,
        };
        return isRead ? target : null;

        bool Cut(int length)
        {
            Array.Resize(ref target, length);
            return true;
        }
    }
}
