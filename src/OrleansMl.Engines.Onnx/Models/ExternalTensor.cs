using System.Globalization;
using System.Text;
using OrleansMl.Core.Protobuf;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>The location of a tensor's data in an external file.</summary>
/// <param name="Location">The file, as the model names it.</param>
internal sealed record ExternalTensor(string Name, string Location, long Offset, long Length)
{
    /// <summary>Parses a tensor; returns null if its data is inline.</summary>
    /// <exception cref="InvalidDataException">The message is malformed.</exception>
    public static ExternalTensor? Read(ReadOnlySpan<byte> tensor)
    {
        var isExternal = false;
        var name = "";
        var location = "";
        long offset = 0;
        long? length = null;
        var type = 0UL;
        var dimensions = new List<long>();
        var fields = new ProtobufReader(tensor);
        while (fields.Read())
        {
            switch (fields.Field)
            {
                case OnnxFields.TensorDataLocation:
                    isExternal |= fields.Number != 0;
                    break;
                case OnnxFields.TensorType:
                    type = fields.Number;
                    break;
                case OnnxFields.TensorDimensions:
                    fields.AddTo(dimensions, int.MaxValue);
                    break;
                case OnnxFields.TensorName:
                    name = Encoding.UTF8.GetString(fields.Content);
                    break;
                case OnnxFields.TensorExternalData:
                    isExternal = true;
                    var (key, value) = Entry(fields.Content);
                    if (key == "location")
                        location = value;
                    else if (key == "offset")
                        offset = Number(key, value);
                    else if (key == "length")
                        length = Number(key, value);
                    break;
            }
        }
        return isExternal
            ? new ExternalTensor(name, location, offset, length ?? Size(name, type, dimensions))
            : null;
    }

    private static (string Key, string Value) Entry(ReadOnlySpan<byte> entry)
    {
        var (key, value) = ("", "");
        var fields = new ProtobufReader(entry);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.EntryKey)
                key = Encoding.UTF8.GetString(fields.Content);
            else if (fields.Field == OnnxFields.EntryValue)
                value = Encoding.UTF8.GetString(fields.Content);
        }
        return (key, value);
    }

    private static long Number(string key, string value) =>
        long.TryParse(value, NumberStyles.None, null, out var number)
            ? number
            : throw new InvalidDataException(
                $"the field '{key}' of a tensor's external data must be a non-negative integer, got '{value}'"
            );

    private static long Size(string name, ulong type, List<long> dimensions)
    {
        try
        {
            return
                dimensions.Aggregate(
                    (long)OnnxFields.BitsOf(type),
                    (bits, dimension) => checked(bits * dimension)
                )
                    is >= 0
                        and var all
                ? (all / 8) + (all % 8 > 0 ? 1 : 0)
                : throw new InvalidDataException($"the tensor '{name}' has a negative dimension");
        }
        catch (OverflowException error)
        {
            throw new InvalidDataException($"the tensor '{name}' is too large", error);
        }
    }
}
