using OrleansMl.Core.Protobuf;
using static Google.Protobuf.WireFormat;

namespace OrleansMl.Core.Models;

/// <summary>
/// Scans an ONNX protobuf for the locations of its 32-bit float initializers, skipping everything else. Field numbers come from onnx.proto,
/// which never renumbers them.
/// </summary>
internal static class OnnxInitializerReader
{
    private const int ModelGraph = 7;
    private const int GraphInitializer = 5;
    private const int TensorDims = 1;
    private const int TensorType = 2;
    private const int TensorFloats = 4;
    private const int TensorName = 8;
    private const int TensorRawData = 9;
    private const int Float = 1;
    private const int MaxNameBytes = 65_536;

    public static List<OnnxInitializer> Read(Stream stream)
    {
        var found = new List<OnnxInitializer>();
        ProtobufStreamReader.Walk(
            stream,
            stream.Length,
            (field, wire, graphEnd) =>
            {
                if (field == ModelGraph && wire is WireType.LengthDelimited)
                    ProtobufStreamReader.Walk(
                        stream,
                        graphEnd,
                        (inner, innerWire, end) =>
                        {
                            if (
                                inner == GraphInitializer
                                && innerWire is WireType.LengthDelimited
                                && ReadTensor(stream, end) is { } tensor
                            )
                                found.Add(tensor);
                        }
                    );
            }
        );
        return found;
    }

    /// <summary>Reads an initializer. Returns null if it is not a float tensor or uses external data.</summary>
    private static OnnxInitializer? ReadTensor(Stream stream, long tensorEnd)
    {
        var (name, type) = ("", 0L);
        var shape = new List<long>();
        (long Offset, long Bytes)? data = null;
        ProtobufStreamReader.Walk(
            stream,
            tensorEnd,
            (field, wire, end) =>
            {
                switch (field, wire)
                {
                    case (TensorDims, WireType.Varint):
                        shape.Add(ProtobufStreamReader.ReadVarint(stream));
                        break;
                    case (TensorDims, WireType.LengthDelimited):
                        while (stream.Position < end)
                            shape.Add(ProtobufStreamReader.ReadVarint(stream));
                        break;
                    case (TensorType, WireType.Varint):
                        type = ProtobufStreamReader.ReadVarint(stream);
                        break;
                    case (TensorName, WireType.LengthDelimited)
                        when end - stream.Position <= MaxNameBytes:
                        name = ProtobufStreamReader.ReadText(stream, end);
                        break;
                    // Packed floats are the same bytes as raw ones.
                    case (TensorFloats or TensorRawData, WireType.LengthDelimited)
                        when end > stream.Position:
                        data = (stream.Position, end - stream.Position);
                        break;
                }
            }
        );
        return type == Float && data is var (offset, bytes)
            ? new OnnxInitializer(name, shape, offset, bytes)
            : null;
    }
}
