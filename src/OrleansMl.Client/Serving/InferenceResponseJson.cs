using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Contracts.Serving;
using static System.FormattableString;

namespace OrleansMl.Client.Serving;

/// <summary>Reads Open Inference Protocol responses with flat or nested data. Null denotes a non-finite number and becomes NaN.</summary>
internal static class InferenceResponseJson
{
    private static readonly TextValue Text = new();

    /// <summary>Reads a response.</summary>
    /// <exception cref="FormatException">The response is malformed; the message says where.</exception>
    public static InferenceResponse Read(ReadOnlyMemory<byte> utf8)
    {
        try
        {
            using var document = JsonDocument.Parse(utf8);
            var root = document.RootElement;
            var outputs = new List<InferenceTensor>();
            foreach (var tensor in root.GetProperty("outputs").EnumerateArray())
                outputs.Add(ReadTensor(tensor));
            return new InferenceResponse
            {
                Model = root.GetProperty("model_name").GetString() ?? "",
                Version = int.Parse(
                    root.GetProperty("model_version").GetString() ?? "",
                    CultureInfo.InvariantCulture
                ),
                Id = root.TryGetProperty("id", out var id) ? id.GetString() : null,
                Outputs = outputs,
            };
        }
        catch (Exception e)
            when (e
                    is JsonException
                        or KeyNotFoundException
                        or InvalidOperationException
                        or OverflowException
            )
        {
            throw new FormatException(
                $"not a valid Open Inference Protocol response: {e.Message}",
                e
            );
        }
    }

    private static InferenceTensor ReadTensor(JsonElement tensor)
    {
        var name = tensor.GetProperty("name").GetString() ?? "";
        var datatype = tensor.GetProperty("datatype").GetString() ?? "";
        long[] shape = [.. tensor.GetProperty("shape").EnumerateArray().Select(d => d.GetInt64())];
        return ReadTensor(name, datatype, shape, tensor.GetProperty("data"));
    }

    /// <summary>Reads a tensor from flat or nested JSON elements.</summary>
    /// <exception cref="FormatException">The elements do not match the datatype and shape.</exception>
    public static InferenceTensor ReadTensor(
        string name,
        string datatype,
        long[] shape,
        ReadOnlySpan<byte> json
    ) => ReadTensor(name, datatype, shape, JsonElement.Parse(json));

    private static InferenceTensor ReadTensor(
        string name,
        string datatype,
        long[] shape,
        JsonElement data
    )
    {
        var buffer = new ArrayBufferWriter<byte>();
        var write = Writer(datatype);
        var count = Flatten(data, element => write(buffer, element));
        return count == TensorData.Elements(shape)
            ? TensorData.Make(name, datatype, buffer.WrittenMemory, shape)
            : throw new FormatException(
                Invariant(
                    $"tensor '{name}' has {count} elements, which does not match its shape [{string.Join(',', shape)}]."
                )
            );
    }

    private static long Flatten(JsonElement element, Action<JsonElement> leaf)
    {
        if (element.ValueKind != JsonValueKind.Array)
        {
            leaf(element);
            return 1;
        }
        var count = 0L;
        foreach (var item in element.EnumerateArray())
            count += Flatten(item, leaf);
        return count;
    }

    private static Action<ArrayBufferWriter<byte>, JsonElement> Writer(string datatype) =>
        datatype switch
        {
            "BOOL" => (b, e) => Put(b, e.GetBoolean()),
            "UINT8" => (b, e) => Put(b, e.GetByte()),
            "INT8" => (b, e) => Put(b, e.GetSByte()),
            "UINT16" => (b, e) => Put(b, e.GetUInt16()),
            "INT16" => (b, e) => Put(b, e.GetInt16()),
            "UINT32" => (b, e) => Put(b, e.GetUInt32()),
            "INT32" => (b, e) => Put(b, e.GetInt32()),
            "UINT64" => (b, e) => Put(b, e.GetUInt64()),
            "INT64" => (b, e) => Put(b, e.GetInt64()),
            "FP16" => (b, e) => Put(b, (Half)Number(e)),
            "FP32" => (b, e) => Put(b, Single(e)),
            "FP64" => (b, e) => Put(b, Number(e)),
            "BYTES" => (b, e) => Text.Write(e.GetString() ?? "", b),
            _ => throw new FormatException(
                $"'{datatype}' is not a supported JSON tensor datatype."
            ),
        };

    private static void Put<T>(ArrayBufferWriter<byte> buffer, T value)
        where T : unmanaged => buffer.Write(MemoryMarshal.AsBytes(new ReadOnlySpan<T>(in value)));

    private static float Single(JsonElement element) =>
        element.ValueKind == JsonValueKind.Null ? float.NaN : element.GetSingle();

    private static double Number(JsonElement element) =>
        element.ValueKind == JsonValueKind.Null ? double.NaN : element.GetDouble();
}
