using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Tensors;

/// <summary>Formats tensor elements as entity key strings.</summary>
internal static class ElementTexts
{
    /// <summary>Returns whether a tensor's datatype can be used as a key.</summary>
    public static bool CanRead(InferenceTensor tensor) =>
        tensor.Datatype is "BYTES" or "INT64" or "INT32" or "FP32" or "FP64" or "BOOL";

    /// <summary>Returns each element as a string, or null for a missing value.</summary>
    /// <exception cref="InvalidInputException">The datatype cannot be used as a key.</exception>
    public static string?[] Of(InferenceTensor tensor, bool areDates)
    {
        var data = tensor.Data.Span;
        switch (tensor.Datatype)
        {
            case "BYTES":
                List<string?> texts = [];
                while (data.Length >= sizeof(uint))
                {
                    var length = (int)BinaryPrimitives.ReadUInt32LittleEndian(data);
                    if (length < 0 || length > data.Length - sizeof(uint))
                        break;
                    texts.Add(
                        length == 0
                            ? null
                            : Encoding.UTF8.GetString(data.Slice(sizeof(uint), length))
                    );
                    data = data[(sizeof(uint) + length)..];
                }
                return [.. texts];
            case "INT64":
                return
                [
                    .. MemoryMarshal
                        .Cast<byte, long>(data)
                        .ToArray()
                        .Select(value =>
                            value == long.MinValue ? null
                            : areDates ? DatasetDates.Format(value)
                            : value.ToString(CultureInfo.InvariantCulture)
                        ),
                ];
            case "INT32":
                return [.. MemoryMarshal.Cast<byte, int>(data).ToArray().Select(Text)];
            case "FP32":
                return [.. MemoryMarshal.Cast<byte, float>(data).ToArray().Select(v => Number(v))];
            case "FP64":
                return [.. MemoryMarshal.Cast<byte, double>(data).ToArray().Select(Number)];
            case "BOOL":
                return [.. data.ToArray().Select(flag => flag == 0 ? "false" : "true")];
            default:
                throw new InvalidInputException(
                    $"Key '{tensor.Name}': expected datatype BYTES, INT64 or INT32, got {tensor.Datatype}."
                );
        }
    }

    private static string? Text(int value) => value.ToString(CultureInfo.InvariantCulture);

    private static string? Number(double value) =>
        double.IsNaN(value) ? null : value.ToString("R", CultureInfo.InvariantCulture);
}
