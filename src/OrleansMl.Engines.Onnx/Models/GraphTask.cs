using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Protobuf;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>Reads from a converter's graph whether it is a classifier or a regressor, and which classes it predicts.</summary>
internal static class GraphTask
{
    private const int Int32Type = 6;
    private const int Int64Type = 7;

    /// <summary>Returns the signature with the task, the classes and the label output, as far as the graph shows them.</summary>
    /// <param name="signature">The signature of the model as it is served.</param>
    /// <param name="graph">The original graph.</param>
    /// <param name="model">The original file.</param>
    public static ModelSignature Describe(
        ModelSignature signature,
        GraphOutline graph,
        ReadOnlySpan<byte> model
    )
    {
        List<TensorSignature> labels = [.. signature.Outputs.Where(MayBeLabel)];
        List<string> classes = [];
        if (ZipMapOutput.Find(graph) is [var zipMap])
            classes = zipMap.Node.Classes;
        else if (labels.Count == 1)
            classes = FindClasses(labels[0].Name, graph, model);

        if (classes.Count < 2 || labels.Count > 1)
            return IsRegressor(signature, graph)
                ? signature with
                {
                    Task = "regression",
                }
                : signature;

        var label = labels.FirstOrDefault();
        return signature with
        {
            Task = "classification",
            ClassLabels =
                label?.Datatype == "BOOL" && classes is ["0", "1"] ? ["false", "true"] : classes,
            LabelOutput = label?.Name,
        };
    }

    private static bool MayBeLabel(TensorSignature output) =>
        output is { Datatype: "BYTES" or "INT64" or "INT32" or "BOOL", Shape: [] or [_] or [_, 1] };

    // scikit-learn's converter builds many regressors from plain arithmetic, and names their output "variable".
    private static bool IsRegressor(ModelSignature signature, GraphOutline graph) =>
        signature.Outputs is [{ Datatype: "FP32" or "FP64" } only]
        && (
            graph.ProducerOf(graph.SourceOf(only.Name))?.Type
                is "TreeEnsembleRegressor"
                    or "LinearRegressor"
                    or "SVMRegressor"
            || (graph.Producer == "skl2onnx" && only is { Name: "variable", Shape: [_, 1] })
        );

    private static List<string> FindClasses(
        string label,
        GraphOutline graph,
        ReadOnlySpan<byte> model
    )
    {
        var node = graph.ProducerOf(graph.SourceOf(label));
        // Without a classifier operator, the index of the best score selects from a constant list of classes.
        if (
            node is { Type: "ArrayFeatureExtractor", Inputs: [var list, var index] }
            && graph.ProducerOf(graph.SourceOf(index))?.Type == "ArgMax"
        )
            return FindList(model, list);
        return node?.Classes ?? [];
    }

    private static List<string> FindList(ReadOnlySpan<byte> model, string name)
    {
        var graph = new ProtobufReader(ProtobufReader.Find(model, OnnxFields.ModelGraph));
        while (graph.Read())
        {
            if (
                graph.Field == OnnxFields.GraphInitializer
                && ProtobufReader.FindText(graph.Content, OnnxFields.TensorName) == name
            )
                return ReadList(graph.Content);
        }
        return [];
    }

    private static List<string> ReadList(ReadOnlySpan<byte> tensor)
    {
        List<string> strings = [];
        List<long> integers = [];
        var type = 0UL;
        ReadOnlySpan<byte> raw = [];
        var fields = new ProtobufReader(tensor);
        while (fields.Read())
        {
            if (fields.Field == OnnxFields.TensorType)
                type = fields.Number;
            else if (fields.Field == OnnxFields.TensorRawData)
                raw = fields.Content;
            else if (fields.Field == OnnxFields.TensorStringData)
                strings.Add(Encoding.UTF8.GetString(fields.Content));
            else if (fields.Field is OnnxFields.TensorInt32Data or OnnxFields.TensorInt64Data)
                fields.AddTo(integers, int.MaxValue);
        }

        if (type == Int64Type)
            integers.AddRange(MemoryMarshal.Cast<byte, long>(raw));
        else if (type == Int32Type)
            integers.AddRange(
                MemoryMarshal.Cast<byte, int>(raw).ToArray().Select(value => (long)value)
            );
        return [.. strings, .. integers.Select(value => $"{value}")];
    }
}
