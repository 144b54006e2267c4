using System.Runtime.InteropServices;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>Reads from a converter's graph whether it is a classifier or a regressor, and which classes it predicts.</summary>
internal static class TaskDetection
{
    /// <summary>Returns the signature with the task, the classes and the label output, as far as the graph shows them.</summary>
    /// <param name="signature">The signature of the model as it is served.</param>
    /// <param name="graph">The original graph, whose file is open.</param>
    public static ModelSignature Describe(ModelSignature signature, GraphOutline graph)
    {
        List<TensorSignature> labels = [.. signature.Outputs.Where(MayBeLabel)];
        List<string> classes = [];
        if (ZipMapOutput.Find(graph) is [var zipMap])
            classes = zipMap.Node.Classes;
        else if (labels.Count == 1)
            classes = FindClasses(labels[0].Name, graph);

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

    private static List<string> FindClasses(string label, GraphOutline graph)
    {
        var node = graph.ProducerOf(graph.SourceOf(label));
        // Without a classifier operator, the index of the best score selects from a constant list of classes.
        if (
            node is { Type: "ArrayFeatureExtractor", Inputs: [var list, var index] }
            && graph.ProducerOf(graph.SourceOf(index))?.Type == "ArgMax"
        )
            return graph.Initializers.TryGetValue(list, out var tensor) ? ReadList(tensor) : [];
        return node?.Classes ?? [];
    }

    private static List<string> ReadList(OnnxTensor tensor)
    {
        var source = tensor.Source;
        var raw = source[TensorProto.RawDataFieldNumber];
        IEnumerable<long> integers = (DataType)tensor.Type switch
        {
            DataType.Int64 => [.. MemoryMarshal.Cast<byte, long>(raw.ReadBytes())],
            DataType.Int32 => [.. MemoryMarshal.Cast<byte, int>(raw.ReadBytes())],
            _ => [],
        };
        return
        [
            .. source.ReadTexts(TensorProto.StringDataFieldNumber),
            .. source
                .ReadIntegers(TensorProto.Int32DataFieldNumber)
                .Concat(source.ReadIntegers(TensorProto.Int64DataFieldNumber))
                .Concat(integers)
                .Select(value => $"{value}"),
        ];
    }
}
