using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Scores;

/// <summary>The attributes of an ONNX operator. A single value is a list of one, and a missing attribute is an empty list.</summary>
internal sealed class NodeAttributes
{
    private readonly Dictionary<string, double[]> _numbers = [];
    private readonly Dictionary<string, string[]> _strings = [];

    public NodeAttributes(GraphNode node)
    {
        foreach (var attribute in node.Source.Fields(NodeProto.AttributeFieldNumber))
            Add(attribute);
    }

    public int Count => _numbers.Count;

    /// <summary>Returns a numeric attribute, or its variant <c>NAME_as_tensor</c>, which has double precision.</summary>
    public double[] Numbers(string name) =>
        _numbers.GetValueOrDefault($"{name}_as_tensor") ?? _numbers.GetValueOrDefault(name, []);

    public int[] Integers(string name) => Array.ConvertAll(Numbers(name), value => (int)value);

    public string[] Strings(string name) => _strings.GetValueOrDefault(name, []);

    public double Number(string name, double otherwise) =>
        Numbers(name) is [var value] ? value : otherwise;

    private void Add(OnnxField attribute)
    {
        List<double> numbers = [.. attribute.ReadIntegers(AttributeProto.IntsFieldNumber)];
        List<string> strings = [];
        foreach (var field in attribute.Fields())
        {
            if (field.Number is AttributeProto.FFieldNumber or AttributeProto.FloatsFieldNumber)
                numbers.AddRange(NumericTensor.Decode(field, TensorProto.Types.DataType.Float));
            else if (field.Number is AttributeProto.IFieldNumber)
                numbers.Add(field.ReadInteger());
            else if (
                field.Number is AttributeProto.SFieldNumber or AttributeProto.StringsFieldNumber
            )
                strings.Add(field.ReadText());
            else if (field.Number is AttributeProto.TFieldNumber)
                numbers.AddRange(NumericTensor.Read(new OnnxTensor(field)).Values);
        }

        var name = attribute[AttributeProto.NameFieldNumber].ReadText();
        _numbers[name] = [.. numbers];
        _strings[name] = [.. strings];
    }
}
