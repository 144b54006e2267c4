namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>
/// A compiled graph or subgraph: its nodes in order, with a slot for each tensor. Activations are freed after their last use. Shape
/// arithmetic is kept between runs, and repeated only when a shape changes.
/// </summary>
internal sealed class GraphProgram : IDisposable
{
    private const int NoSlot = -1;

    private readonly Dictionary<string, int> _slots = [];
    private readonly Step[] _steps;
    private readonly int[] _inputs;
    private readonly int[] _outputs;
    private readonly int[] _activations;
    private readonly GraphValue?[] _values;

    /// <summary>Assigns the slots. The program takes ownership of <paramref name="held"/>: the constants and parameters.</summary>
    public GraphProgram(
        IReadOnlyList<GraphNode> nodes,
        IReadOnlyList<string> inputs,
        IReadOnlyList<string> outputs,
        IReadOnlyDictionary<string, GraphValue> held
    )
    {
        _inputs = SlotsOf(inputs);
        _outputs = SlotsOf(outputs);
        _steps =
        [
            .. nodes.Select(node => new Step(node, SlotsOf(node.Inputs), SlotsOf(node.Outputs))),
        ];
        var heldSlots = SlotsOf(held.Keys);
        _values = new GraphValue?[_slots.Count];
        foreach (var (slot, value) in heldSlots.Zip(held.Values))
            _values[slot] = value;

        _activations =
        [
            .. _steps
                .Where(step => !step.Node.IsStable)
                .SelectMany(step => step.Outputs)
                .Where(slot => slot != NoSlot),
        ];
        var live = _activations.Except(_outputs).ToHashSet();
        foreach (var step in Enumerable.Reverse(_steps))
            step.LastUses = [.. step.Inputs.Where(live.Remove)];
    }

    /// <summary>Whether a training pass drops activations.</summary>
    public bool HasDropout =>
        Array.Exists(
            _steps,
            step =>
                step.Node.DropoutRatio > 0
                || step.Node.Subgraphs.Values.Any(graph => graph.HasDropout)
        );

    /// <summary>The operators that run, in order.</summary>
    public IEnumerable<string> Operations => _steps.Select(step => step.Node.Kind);

    /// <summary>Computes the outputs, which the caller owns. The inputs are only borrowed.</summary>
    public GraphValue[] Run(IReadOnlyList<GraphValue> inputs, RunMode mode)
    {
        if (inputs.Count != _inputs.Length)
            throw new ArgumentException(
                $"Expected {_inputs.Length} inputs, but got {inputs.Count}.",
                nameof(inputs)
            );

        // A body's own inputs come first, and hide captured tensors of the same name.
        for (var i = _inputs.Length - 1; i >= 0; i--)
            _values[_inputs[i]] = inputs[i];

        try
        {
            foreach (var step in _steps)
                Execute(step, mode);
            return Array.ConvertAll(_outputs, slot => Share(_values[slot]!, mode));
        }
        finally
        {
            Array.ForEach(_activations, Free);
            Array.ForEach(_inputs, slot => _values[slot] = null);
        }
    }

    public void Dispose()
    {
        foreach (var value in _values)
            value?.Dispose();
        foreach (var subgraph in _steps.SelectMany(step => step.Node.Subgraphs.Values))
            subgraph.Dispose();
    }

    private static GraphValue Share(GraphValue value, RunMode mode)
    {
        var shared = value.Share();
        mode.Estimate?.RecordAlias(value, shared);
        return shared;
    }

    private int[] SlotsOf(IEnumerable<string> names) =>
        [
            .. names.Select(name =>
            {
                if (name.Length == 0)
                    return NoSlot;

                _slots.TryAdd(name, _slots.Count);
                return _slots[name];
            }),
        ];

    private void Execute(Step step, RunMode mode)
    {
        var inputs = Array.ConvertAll(step.Inputs, slot => slot == NoSlot ? null : _values[slot]);
        if (!step.Node.IsStable)
        {
            var call = new NodeCall(step.Node, inputs, mode);
            var results = call.Execute();
            mode.Estimate?.Record(call, results);
            Store(step, results);
        }
        else if (KeyOf(step.Node, inputs) is var key && step.Key?.SequenceEqual(key) != true)
        {
            // The result serves later passes too, so it must not depend on this one's precision.
            Store(
                step,
                new NodeCall(step.Node, inputs, new RunMode(mode.Model, mode.Device)).Execute()
            );
            step.Key = key;
        }
        Array.ForEach(step.LastUses, Free);
    }

    /// <summary>Returns what a stable node's outputs depend on. A value that is computed again is a new object.</summary>
    private static object?[] KeyOf(GraphNode node, GraphValue?[] inputs) =>
        node.ReadsOnlyShape && inputs is [{ Items: [var tensor] }]
            ? [.. tensor.shape]
            : [.. inputs];

    private void Store(Step step, GraphValue[] results)
    {
        for (var i = 0; i < results.Length; i++)
        {
            if (i >= step.Outputs.Length || step.Outputs[i] == NoSlot)
            {
                results[i].Dispose();
                continue;
            }

            Free(step.Outputs[i]);
            _values[step.Outputs[i]] = results[i];
        }
    }

    private void Free(int slot)
    {
        _values[slot]?.Dispose();
        _values[slot] = null;
    }

    private sealed record Step(GraphNode Node, int[] Inputs, int[] Outputs)
    {
        /// <summary>The activations that no later step reads.</summary>
        public int[] LastUses { get; set; } = [];

        /// <summary>The inputs that a stable node's current outputs were computed from.</summary>
        public object?[]? Key { get; set; }
    }
}
