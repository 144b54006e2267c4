using System.Runtime.InteropServices;
using OrleansMl.Core.Protobuf;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Scores;

/// <summary>A constant of an ONNX file, with its elements as doubles.</summary>
internal sealed record NumericTensor(IReadOnlyList<long> Shape, double[] Values)
{
    private const int FloatData = 4;
    private const int DoubleData = 10;
    private const int FloatType = 1;
    private const int ByteType = 2;
    private const int DoubleType = 11;

    /// <summary>Reads a TensorProto. It has no values if its type is not that of weights or thresholds.</summary>
    public static NumericTensor Read(ReadOnlySpan<byte> message)
    {
        List<long> shape = [];
        List<long> integers = [];
        List<double> values = [];
        var type = 0UL;
        var fields = new ProtobufReader(message);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.TensorDimensions)
                fields.AddTo(shape, int.MaxValue);
            else if (fields.Field == OnnxFields.TensorType)
                type = fields.Number;
            else if (fields.Field == OnnxFields.TensorInt32Data)
                fields.AddTo(integers, int.MaxValue);
            else if (fields.Field == FloatData)
                AddFloats(values, Payload(message, fields, sizeof(float)));
            else if (fields.Field == DoubleData)
                values.AddRange(
                    MemoryMarshal.Cast<byte, double>(Payload(message, fields, sizeof(double)))
                );
        }

        var raw = ProtobufReader.Find(message, OnnxFields.TensorRawData);
        if (type == FloatType)
            AddFloats(values, raw);
        else if (type == DoubleType)
            values.AddRange(MemoryMarshal.Cast<byte, double>(raw));
        else if (type == ByteType)
            values.AddRange(
                integers.Concat(raw.ToArray().Select(b => (long)b)).Select(i => (double)i)
            );
        return new NumericTensor(shape, [.. values]);
    }

    /// <summary>Returns the bytes of a repeated fixed-size field, packed or not.</summary>
    public static ReadOnlySpan<byte> Payload(
        ReadOnlySpan<byte> message,
        ProtobufReader field,
        int size
    ) => field.HasContent ? field.Content : message[(field.End - size)..field.End];

    public static void AddFloats(List<double> values, ReadOnlySpan<byte> bytes)
    {
        foreach (var value in MemoryMarshal.Cast<byte, float>(bytes))
            values.Add(value);
    }
}
