using System.Text;
using OrleansMl.Core.Protobuf;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Scores;

/// <summary>The attributes of an ONNX operator. A single value is a list of one, and a missing attribute is an empty list.</summary>
internal sealed class NodeAttributes
{
    private const int FloatField = 2;
    private const int TensorField = 5;
    private const int FloatsField = 7;

    private readonly Dictionary<string, double[]> _numbers = [];
    private readonly Dictionary<string, string[]> _strings = [];

    public NodeAttributes(ReadOnlySpan<byte> node)
    {
        var fields = new ProtobufReader(node);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.NodeAttribute)
                Add(fields.Content);
        }
    }

    /// <summary>Returns a numeric attribute, or its variant <c>NAME_as_tensor</c>, which has double precision.</summary>
    public double[] Numbers(string name) =>
        _numbers.GetValueOrDefault($"{name}_as_tensor") ?? _numbers.GetValueOrDefault(name, []);

    public int[] Integers(string name) => Array.ConvertAll(Numbers(name), value => (int)value);

    public string[] Strings(string name) => _strings.GetValueOrDefault(name, []);

    public double Number(string name, double otherwise) =>
        Numbers(name) is [var value] ? value : otherwise;

    private void Add(ReadOnlySpan<byte> attribute)
    {
        List<double> numbers = [];
        List<long> integers = [];
        List<string> strings = [];
        var fields = new ProtobufReader(attribute);
        while (fields.Read())
        {
            if (fields.Field is FloatField or FloatsField)
                NumericTensor.AddFloats(
                    numbers,
                    NumericTensor.Payload(attribute, fields, sizeof(float))
                );
            else if (fields.Field is OnnxFields.AttributeInt or OnnxFields.AttributeInts)
                fields.AddTo(integers, int.MaxValue);
            else if (fields.Field is OnnxFields.AttributeString or OnnxFields.AttributeStrings)
                strings.Add(Encoding.UTF8.GetString(fields.Content));
            else if (fields.Field == TensorField)
                numbers.AddRange(NumericTensor.Read(fields.Content).Values);
        }

        var name = ProtobufReader.FindText(attribute, OnnxFields.AttributeName);
        _numbers[name] = [.. numbers, .. integers.Select(value => (double)value)];
        _strings[name] = [.. strings];
    }
}
