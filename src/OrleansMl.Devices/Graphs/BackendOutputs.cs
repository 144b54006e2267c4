using System.Collections.ObjectModel;
using Microsoft.ML.OnnxRuntime;
using Microsoft.ML.OnnxRuntime.Tensors;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Devices.Inputs;

namespace OrleansMl.Devices.Graphs;

/// <summary>The outputs of an <see cref="IGraphBackend"/>, in the form that ONNX Runtime returns its own.</summary>
internal sealed class BackendOutputs(IList<OrtValue> values)
    : ReadOnlyCollection<OrtValue>(values),
        IDisposableReadOnlyCollection<OrtValue>
{
    private static readonly Dictionary<TensorElementType, string> Datatypes =
        "FP16 FP32 FP64 INT8 INT16 INT32 INT64 UINT8 BOOL"
            .Split(' ')
            .ToDictionary(Elements.ParseType);

    /// <summary>Runs a graph in the backend if it accepts the run, and otherwise in ONNX Runtime.</summary>
    public static IDisposableReadOnlyCollection<OrtValue> Run(
        IGraphBackend backend,
        DeviceFile graph,
        IEnumerable<(string Name, OrtValue Value)> inputs,
        IReadOnlyList<string> outputs,
        Func<IDisposableReadOnlyCollection<OrtValue>> onCpu
    ) =>
        backend.Run(
            graph,
            [.. inputs.Select(input => ToTensor(input.Name, input.Value))],
            outputs,
            () =>
            {
                using var values = onCpu();
                return [.. outputs.Zip(values, ToTensor)];
            }
        )
            is { } tensors
            ? new BackendOutputs(Array.ConvertAll(tensors, ToValue))
            : onCpu();

    public void Dispose()
    {
        foreach (var value in this)
            value.Dispose();
    }

    // A backend declines graphs with inputs of other types, such as strings, so their elements are not needed.
    private static InferenceTensor ToTensor(string name, OrtValue value)
    {
        var info = value.GetTensorTypeAndShape();
        var datatype = Datatypes.GetValueOrDefault(info.ElementDataType);
        return new InferenceTensor
        {
            Name = name,
            Datatype = datatype ?? "BYTES",
            Shape = info.Shape,
            Data = datatype is null ? [] : value.GetTensorMutableRawData().ToArray(),
        };
    }

    private static OrtValue ToValue(InferenceTensor tensor)
    {
        var value = OrtValue.CreateAllocatedTensorValue(
            OrtAllocator.DefaultInstance,
            Elements.ParseType(tensor.Datatype),
            [.. tensor.Shape]
        );
        tensor.Data.Span.CopyTo(value.GetTensorMutableRawData());
        return value;
    }
}
