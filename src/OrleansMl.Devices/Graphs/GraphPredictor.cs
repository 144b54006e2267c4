using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Client.Federated;

namespace OrleansMl.Devices.Graphs;

/// <summary>Runs a job's inference graph.</summary>
internal static class GraphPredictor
{
    private const int Batch = 16;

    public static LocalPrediction[] Predict(
        GraphModel model,
        DeviceWeights weights,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> examples,
        CancellationToken cancellationToken
    )
    {
        var interruption = new Interruption(cancellationToken);
        using var graph = new BoundGraph(model, model.Manifest.Inference, weights, interruption);
        using var reader = new RowReader(model, graph, examples, interruption);

        var predictions = new LocalPrediction[examples.Count];
        foreach (
            var rows in Enumerable
                .Range(0, predictions.Length)
                .Chunk(Batch)
                .SelectMany(batch => graph.Split(reader.Read(batch)))
        )
        {
            using var outputs = graph.Run(rows, graph.Outputs);
            var columns = graph
                .Outputs.Zip(outputs, (name, tensor) =>
                    (Name: name, Values: ReadRows(name, tensor))
                )
                .ToList();
            foreach (var (i, row) in rows.Index())
                predictions[row.Index] = new LocalPrediction(
                    columns.ToDictionary(column => column.Name, column => column.Values[i])
                );
        }
        return predictions;
    }

    private static object[] ReadRows(string name, OrtValue tensor)
    {
        var info = tensor.GetTensorTypeAndShape();
        return info.ElementDataType switch
        {
            TensorElementType.String => ToRows<string>(tensor.GetStringTensorAsArray(), info.Shape),
            TensorElementType.Float => ToRows(tensor.GetTensorDataAsSpan<float>(), info.Shape),
            TensorElementType.Double => ToRows(tensor.GetTensorDataAsSpan<double>(), info.Shape),
            TensorElementType.Int64 => ToRows(tensor.GetTensorDataAsSpan<long>(), info.Shape),
            TensorElementType.Int32 => ToRows(tensor.GetTensorDataAsSpan<int>(), info.Shape),
            TensorElementType.UInt8 => ToRows(tensor.GetTensorDataAsSpan<byte>(), info.Shape),
            TensorElementType.Bool => ToRows(tensor.GetTensorDataAsSpan<bool>(), info.Shape),
            var other => throw new NotSupportedException(
                $"The output '{name}' has the type {other}, which local predictions do not support."
            ),
        };
    }

    private static object[] ToRows<T>(ReadOnlySpan<T> values, long[] shape)
        where T : notnull
    {
        var rows = new object[shape[0]];
        var size = values.Length / rows.Length;
        for (var i = 0; i < rows.Length; i++)
            rows[i] = shape.Length == 1 ? values[i] : values.Slice(i * size, size).ToArray();
        return rows;
    }
}
