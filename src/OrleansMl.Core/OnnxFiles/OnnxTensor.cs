using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Core.OnnxFiles;

/// <summary>A tensor of an ONNX file. Each property reads the file.</summary>
public readonly record struct OnnxTensor(OnnxField Source)
{
    public string Name => Source[TensorProto.NameFieldNumber].ReadText();

    /// <summary>The number of the element type.</summary>
    public long Type => Source[TensorProto.DataTypeFieldNumber].ReadInteger();

    public IEnumerable<long> Shape => Source.ReadIntegers(TensorProto.DimsFieldNumber);

    /// <summary>The fields with elements in the layout of <c>raw_data</c>, which floats and doubles share.</summary>
    public IEnumerable<OnnxField> Data => Source.Fields().Where(each => IsData(each.Number));

    /// <summary>Returns the initializers of a model's main graph.</summary>
    public static IEnumerable<OnnxTensor> InitializersOf(OnnxField model) =>
        model
            .Fields(ModelProto.GraphFieldNumber)
            .SelectMany(graph => graph.Fields(GraphProto.InitializerFieldNumber))
            .Select(tensor => new OnnxTensor(tensor));

    internal static bool IsData(int number) =>
        number
            is TensorProto.RawDataFieldNumber
                or TensorProto.FloatDataFieldNumber
                or TensorProto.DoubleDataFieldNumber;
}
