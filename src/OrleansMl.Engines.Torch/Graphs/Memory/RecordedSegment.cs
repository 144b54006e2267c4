using TorchSharp;

namespace OrleansMl.Engines.Torch.Graphs.Memory;

/// <summary>One run of a segment, with what is needed to repeat it: its inputs and the state of the random generator.</summary>
internal sealed class RecordedSegment : IDisposable
{
    private readonly GraphProgram _program;
    private readonly RunMode _mode;
    private readonly GraphValue[][] _inputs;
    private readonly torch.Tensor _generator;

    /// <summary>Keeps its own references to each part's inputs.</summary>
    public RecordedSegment(GraphProgram program, IEnumerable<GraphValue[]> inputs, RunMode mode)
    {
        _program = program;
        _mode = mode;
        _inputs = [.. inputs.Select(part => Array.ConvertAll(part, value => value.Share()))];

        // TorchSharp can save only the CPU's generator, so other devices start each segment from a seed.
        _generator = (
            mode.Device.type is DeviceType.CPU
                ? torch.get_rng_state()
                : torch.randint(int.MaxValue, [1], torch.ScalarType.Int64)
        ).DetachFromDisposeScope();
    }

    /// <summary>Each part's outputs. They are leaves, which collect the gradients of later segments.</summary>
    public GraphValue[][] Outputs { get; private set; } = [];

    /// <summary>Whether a gradient can reach a parameter through it.</summary>
    public bool NeedsGradient => Tensors(Outputs).Any(output => output.requires_grad);

    /// <summary>Runs it and frees its activations. Autograd stays on, so that both runs choose the same kernels.</summary>
    public void Forward()
    {
        var results = Run();
        Outputs = Array.ConvertAll(results, part =>
            Array.ConvertAll(part, value => value.ToLeaf())
        );
        Free(results);
    }

    /// <summary>Runs it again, and passes the gradients of <see cref="Outputs"/> on to its inputs and parameters.</summary>
    public void Backward()
    {
        var results = Run();
        try
        {
            using var scope = torch.NewDisposeScope();
            var reached = Tensors(results)
                .Zip(Tensors(Outputs), (result, leaf) => (Result: result, Gradient: leaf.grad))
                .Where(output => output.Gradient is not null)
                .ToList();
            if (reached.Count > 0)
                torch.autograd.backward(
                    reached.ConvertAll(output => output.Result),
                    reached.ConvertAll(output => output.Gradient!)
                );
        }
        finally
        {
            Free(results);
        }
    }

    public void Dispose()
    {
        Free(_inputs);
        Free(Outputs);
        _generator.Dispose();
    }

    private static IEnumerable<torch.Tensor> Tensors(GraphValue[][] parts) =>
        parts.SelectMany(part => part).SelectMany(value => value.Items);

    private static void Free(GraphValue[][] parts)
    {
        foreach (var value in parts.SelectMany(part => part))
            value.Dispose();
    }

    private GraphValue[][] Run()
    {
        if (_mode.Device.type is DeviceType.CPU)
            torch.set_rng_state(_generator);
        else
            torch.manual_seed(_generator.item<long>());

        return _program.RunParts(_inputs, _mode);
    }
}
