using System.Buffers;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Graphs.Running;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Runs the devices' graphs in ONNX Runtime on the CPU.</summary>
internal sealed class OnnxGraphRunner : IGraphRunner
{
    public IReadOnlyList<IReadOnlyList<InferenceTensor>> Run(
        string path,
        IReadOnlyList<IReadOnlyList<InferenceTensor>> batches
    ) =>
        RunAll(path, GraphOptimizationLevel.ORT_ENABLE_ALL, batches, (name, value) =>
            OnnxTensors.ToTensor(name, value, Array.MaxLength, memory: null)
        );

    public IReadOnlyList<ProbedTensor> Probe(string path, IReadOnlyList<InferenceTensor> inputs) =>
        RunAll(path, GraphOptimizationLevel.ORT_DISABLE_ALL, [inputs], (_, value) =>
            Describe(value)
        )[0];

    private static ProbedTensor Describe(OrtValue value)
    {
        if (!value.IsTensor)
            return new(TensorProto.Types.DataType.Undefined, []);

        var tensor = value.GetTensorTypeAndShape();
        return new((TensorProto.Types.DataType)tensor.ElementDataType, tensor.Shape);
    }

    private static List<List<T>> RunAll<T>(
        string path,
        GraphOptimizationLevel level,
        IReadOnlyList<IReadOnlyList<InferenceTensor>> batches,
        Func<string, OrtValue, T> read
    )
    {
        using var options = new SessionOptions
        {
            IntraOpNumThreads = 1,
            EnableCpuMemArena = false,
            GraphOptimizationLevel = level,
            LogSeverityLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL,
        };
        try
        {
            using var session = new InferenceSession(path, options);
            return [.. batches.Select(batch => RunOnce(session, batch, read))];
        }
        catch (OnnxRuntimeException error)
        {
            throw new InvalidDataException(
                $"ONNX Runtime failed to run it on synthetic examples: {error.Message.Replace(path, "the graph", StringComparison.Ordinal).Trim()}",
                error
            );
        }
    }

    private static List<T> RunOnce<T>(
        InferenceSession session,
        IReadOnlyList<InferenceTensor> tensors,
        Func<string, OrtValue, T> read
    )
    {
        Dictionary<string, OrtValue> inputs = [];
        List<MemoryHandle> pins = [];
        try
        {
            foreach (
                var tensor in tensors
                    .Where(tensor => session.InputMetadata.ContainsKey(tensor.Name))
                    .DistinctBy(tensor => tensor.Name)
            )
            {
                inputs[tensor.Name] = OnnxTensors.ToValue(tensor, out var pin);
                pins.Add(pin);
            }

            using var options = new RunOptions();
            using var outputs = session.Run(options, inputs, session.OutputNames);
            return [.. session.OutputNames.Zip(outputs, read)];
        }
        finally
        {
            foreach (var value in inputs.Values)
                value.Dispose();
            pins.ForEach(pin => pin.Dispose());
        }
    }
}
