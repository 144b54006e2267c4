using System.Text;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>A minimal ONNX file with weights named and encoded as by our exporter.</summary>
internal static class TinyOnnx
{
    public static byte[] Write(SafetensorsFile weights)
    {
        using var graph = new MemoryStream();
        foreach (var tensor in weights.Tensors)
        {
            using var constant = new MemoryStream();
            foreach (var size in tensor.Shape)
                Number(constant, 1, size);
            Number(constant, 2, 1);
            Bytes(constant, 8, Encoding.UTF8.GetBytes(tensor.Name));
            Bytes(constant, 9, tensor.Data.ToArray());
            Bytes(graph, 5, constant.ToArray());
        }
        using var model = new MemoryStream();
        Number(model, 1, 8);
        Bytes(model, 7, graph.ToArray());
        return model.ToArray();
    }

    private static void Number(Stream stream, int field, long value)
    {
        Varint(stream, field << 3);
        Varint(stream, value);
    }

    private static void Bytes(Stream stream, int field, byte[] value)
    {
        Varint(stream, (field << 3) | 2);
        Varint(stream, value.Length);
        stream.Write(value);
    }

    private static void Varint(Stream stream, long value)
    {
        for (; value >= 0x80; value >>= 7)
            stream.WriteByte((byte)(value | 0x80));
        stream.WriteByte((byte)value);
    }
}
