using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Graphs;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Inference;

/// <summary>
/// Runs an ONNX graph on a GPU with LibTorch, one batch at a time. The first batch also runs in the serving engine. If the results
/// differ, or the graph does not fit on the device, the serving engine runs all further batches.
/// </summary>
internal sealed class GpuGraph(InferenceGraph graph, MicroBatcher batcher)
    : IGraphAccelerator,
        IDisposable
{
    private readonly Lock _gate = new();
    private readonly IReadOnlyList<ValueInfoProto> _inputs = graph.Source.InputsOf(graph.Tensors);
    private readonly Dictionary<string, GraphInputRange?> _ranges = [];
    private CompiledGraph? _compiled;

    /// <summary>The datatypes of the serving engine's outputs; null until the first batch has been compared.</summary>
    private Dictionary<string, string>? _datatypes;
    private volatile string? _obstacle;

    /// <summary>Why the device is no longer used, as a clause; null while it is.</summary>
    public string? Obstacle => _obstacle;

    /// <summary>The largest difference, as a fraction of an output's largest value. The interpreter computes in FP32 even if the file does not.</summary>
    private double Tolerance => graph.Source.WasHalfPrecision ? 3e-2 : GoldenCheck.Tolerance;

    /// <inheritdoc/>
    public InferenceTensor[] Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        Func<InferenceTensor[]> onCpu
    )
    {
        string? rejection = null;
        lock (_gate)
        {
            try
            {
                if (_obstacle is null && TryRun(inputs, outputs, onCpu) is { } results)
                    return results;
            }
            catch (Exception error) when (AcceleratorErrors.IsOutOfMemory(error))
            {
                Abandon("it does not fit in the GPU's memory");
            }
            catch (InvalidInputException error)
            {
                rejection = AcceleratorErrors.FirstLine(error).TrimEnd('.');
            }
        }

        // If the values are at fault, this throws the error that serving gives.
        var served = onCpu();
        if (rejection is not null)
        {
            lock (_gate)
                Abandon($"LibTorch rejected a batch that ONNX Runtime accepts ({rejection})");
        }
        return served;
    }

    public void Dispose()
    {
        _compiled?.Dispose();
        _compiled = null;
    }

    private void Abandon(string obstacle)
    {
        _obstacle ??= obstacle;
        Dispose();
    }

    /// <summary>Returns null if the batch must run on the CPU.</summary>
    private InferenceTensor[]? TryRun(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string> outputs,
        Func<InferenceTensor[]> onCpu
    )
    {
        using var scope = torch.NewDisposeScope();
        var given = _inputs
            .Select(input => inputs.First(tensor => tensor.Name == input.Name))
            .ToList();
        var host = given.ConvertAll(HostTensors.ToTorch);
        if (given.Count == 0 || !given.Zip(host).All(pair => IsSafe(pair.First, pair.Second)))
            return null;
        if (_datatypes is not null)
            return Compute(host, outputs, _datatypes);

        var expected = onCpu();
        var datatypes = expected.ToDictionary(output => output.Name, output => output.Datatype);
        var actual = Compute(host, outputs, datatypes);
        if (
            expected
                .Zip(actual, (served, own) => HostTensors.FindDifference(served, own, Tolerance))
                .FirstOrDefault(found => found is not null) is
            { } difference
        )
        {
            Abandon(difference);
            return expected;
        }

        _datatypes = datatypes;
        return actual;
    }

    // On a GPU, an index past an embedding table fails an assertion that makes the device unusable for the process.
    private bool IsSafe(InferenceTensor input, torch.Tensor values)
    {
        if (values.numel() == 0)
            return false;
        if (!_ranges.TryGetValue(input.Name, out var range))
        {
            range = GraphInputRange.Of(
                graph.Source,
                new TensorSignature
                {
                    Name = input.Name,
                    Datatype = input.Datatype,
                    Shape = input.Shape,
                }
            );
            _ranges[input.Name] = range;
        }

        return range is null
            || (values.min().ToDouble() >= range.Low && values.max().ToDouble() <= range.High);
    }

    private InferenceTensor[] Compute(
        List<torch.Tensor> host,
        IReadOnlyList<string> outputs,
        Dictionary<string, string> datatypes
    )
    {
        var compiled = _compiled ??= CompiledGraph.Compile(
            graph.Source.Model,
            [.. _inputs.Select(input => input.Name)],
            graph.Tensors,
            new Dictionary<string, torch.Tensor>(),
            batcher.Device
        );
        List<torch.Tensor> features =
        [
            .. host.Zip(_inputs, (tensor, input) =>
                tensor.to(GraphTensors.TypeOf((long)input.Type())).to(batcher.Device)
            ),
        ];
        var results = graph
            .Tensors.Zip(
                batcher.Infer(new Batch((int)host[0].shape[0], features, []), part =>
                    compiled.Run(part.Features, training: false)
                )
            )
            .ToDictionary();
        return
        [
            .. from name in outputs
            join output in graph.Outputs on name equals output.Name
            select HostTensors.ToOutput(output, results[output.Tensor], datatypes[name]),
        ];
    }
}
