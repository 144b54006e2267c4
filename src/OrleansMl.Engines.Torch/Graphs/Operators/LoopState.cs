using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>The values that the body of a <c>Loop</c> or <c>Scan</c> passes to its next iteration, and the outputs that it collects.</summary>
internal sealed class LoopState(NodeCall op, GraphValue[] initial) : IDisposable
{
    private readonly List<Tensor[]> _collected = [];
    private List<GraphValue> _owned = [];

    /// <summary>The loop-carried values.</summary>
    public GraphValue[] Carried { get; private set; } = initial;

    /// <summary>Wraps a tensor for the next iteration only.</summary>
    public GraphValue Own(Tensor x)
    {
        _owned.Add(new GraphValue(x));
        return _owned[^1];
    }

    /// <summary>Runs the body once.</summary>
    public void Advance(GraphValue[] inputs)
    {
        var results = op.Node.Subgraphs["body"].Run(inputs, op.Mode);
        Dispose();
        _owned = [.. results];
        Carried = results[..Carried.Length];
        _collected.Add([
            .. results[Carried.Length..].Select(result => result.On(op.Mode.Device).alias()),
        ]);
    }

    /// <summary>Returns the final carried values, and then each collected output.</summary>
    /// <param name="skipped">The number of carried values that are not outputs.</param>
    /// <param name="arrange">Rearranges a collected output, which it gets with the iterations along the first axis.</param>
    public GraphValue[] Results(int skipped, Func<Tensor, int, Tensor> arrange)
    {
        var stacks = Enumerable
            .Range(0, op.Node.Outputs.Length - (Carried.Length - skipped))
            .Select(i =>
                _collected.Count == 0
                    ? empty([0])
                    : arrange(stack([.. _collected.Select(outputs => outputs[i])]), i)
            )
            .ToList();
        return
        [
            .. Carried.Skip(skipped).Select(value => value.Share()),
            .. stacks.Select(x => new GraphValue(x)),
        ];
    }

    public void Dispose() => _owned.ForEach(value => value.Dispose());
}
