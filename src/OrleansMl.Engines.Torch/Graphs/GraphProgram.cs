using OrleansMl.Engines.Torch.Graphs.Parts;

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
    private readonly PartValues _values;

    /// <summary>Assigns the slots. The program takes ownership of <paramref name="held"/>: the constants and parameters.</summary>
    public GraphProgram(
        IReadOnlyList<GraphNode> nodes,
        IReadOnlyList<string> inputs,
        IReadOnlyList<string> outputs,
        IReadOnlyDictionary<string, GraphValue> held
    )
    {
        Nodes = nodes;
        Inputs = inputs;
        Outputs = outputs;
        Held = held;
        _inputs = SlotsOf(inputs);
        _outputs = SlotsOf(outputs);
        _steps =
        [
            .. nodes.Select(node => new Step(node, SlotsOf(node.Inputs), SlotsOf(node.Outputs))),
        ];
        var heldSlots = SlotsOf(held.Keys);
        var values = new GraphValue?[_slots.Count];
        foreach (var (slot, value) in heldSlots.Zip(held.Values))
            values[slot] = value;
        _values = new PartValues(values);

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

    /// <summary>The nodes, in order.</summary>
    public IReadOnlyList<GraphNode> Nodes { get; }

    /// <summary>The names of the inputs.</summary>
    public IReadOnlyList<string> Inputs { get; }

    /// <summary>The names of the outputs.</summary>
    public IReadOnlyList<string> Outputs { get; }

    /// <summary>The constants and parameters.</summary>
    public IReadOnlyDictionary<string, GraphValue> Held { get; }

    /// <summary>Whether a training pass drops activations.</summary>
    public bool HasDropout =>
        Array.Exists(_steps, step =>
            step.Node.DropoutRatio > 0 || step.Node.Subgraphs.Values.Any(graph => graph.HasDropout)
        );

    /// <summary>The operators that run, in order.</summary>
    public IEnumerable<string> Operations => _steps.Select(step => step.Node.Kind);

    /// <summary>Computes the outputs, which the caller owns. The inputs are only borrowed.</summary>
    public GraphValue[] Run(IReadOnlyList<GraphValue> inputs, RunMode mode) =>
        RunParts([inputs], mode)[0];

    /// <summary>Computes the outputs for several parts of a batch, node by node, so that the parts can share their matrix products.</summary>
    public GraphValue[][] RunParts(IReadOnlyList<IReadOnlyList<GraphValue>> parts, RunMode mode)
    {
        if (parts.FirstOrDefault(inputs => inputs.Count != _inputs.Length) is { } wrong)
            throw new ArgumentException(
                $"Expected {_inputs.Length} inputs, but got {wrong.Count}.",
                nameof(parts)
            );

        _values.Begin(parts.Count);
        SetInputs((part, i) => parts[part][i]);
        try
        {
            foreach (var step in _steps)
            {
                Execute(step, mode);
                Array.ForEach(step.LastUses, _values.Free);
            }
            return
            [
                .. parts.Select(
                    (_, part) =>
                        Array.ConvertAll(_outputs, slot => Share(_values[part, slot]!, mode))
                ),
            ];
        }
        finally
        {
            Array.ForEach(_activations, _values.Free);
            _values.End();
            SetInputs((_, _) => null);
        }
    }

    public void Dispose()
    {
        _values.Dispose();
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

    private void SetInputs(Func<int, int, GraphValue?> valueOf)
    {
        // A body's own inputs come first, and hide captured tensors of the same name.
        for (var part = 0; part < _values.Count; part++)
        {
            for (var i = _inputs.Length - 1; i >= 0; i--)
                _values[part, _inputs[i]] = valueOf(part, i);
        }
    }

    private void Execute(Step step, RunMode mode)
    {
        if (_values.Count > 1 && !step.Node.IsStable && TryExecuteOnce(step, mode))
            return;

        for (var part = 0; part < _values.Count; part++)
            Execute(step, part, mode);
    }

    private bool TryExecuteOnce(Step step, RunMode mode)
    {
        if (Array.TrueForAll(step.Inputs, slot => slot == NoSlot || _values.IsShared(slot)))
        {
            Execute(step, 0, mode);
            foreach (var slot in step.Outputs.Where(slot => slot != NoSlot))
            {
                for (var part = 1; part < _values.Count; part++)
                    _values[part, slot] = _values[0, slot];
            }
            return true;
        }

        var rank = RowJoining.RankFor(step.Node, step.Inputs, _values);
        if (rank == 0)
            return false;

        var joined = Array.ConvertAll(step.Inputs, slot =>
            slot == NoSlot || _values.IsShared(slot) ? null : _values.Join(slot, rank)
        );
        GraphValue?[] inputs =
        [
            .. step.Inputs.Select((slot, i) => joined[i]?.Value ?? ValueOf(0, slot)),
        ];
        var results = new NodeCall(step.Node, inputs, mode).Execute();
        _values.SetJoined(
            step.Outputs[0],
            joined.OfType<JoinedParts>().First() with
            {
                Value = results[0],
            }
        );
        Array.ForEach(results[1..], unused => unused.Dispose());
        return true;
    }

    private void Execute(Step step, int part, RunMode mode)
    {
        var inputs = Array.ConvertAll(step.Inputs, slot => ValueOf(part, slot));
        if (!step.Node.IsStable)
        {
            var call = new NodeCall(step.Node, inputs, mode);
            var results = call.Execute();
            mode.Estimate?.Record(call, results);
            Store(step, part, results);
        }
        else if (
            KeyOf(step.Node, inputs) is var key
            && step.Keys.GetValueOrDefault(part)?.SequenceEqual(key) != true
        )
        {
            // The result serves later passes too, so it must not depend on this one's precision.
            Store(
                step,
                part,
                new NodeCall(step.Node, inputs, new RunMode(mode.Model, mode.Device)).Execute()
            );
            step.Keys[part] = key;
        }
    }

    private GraphValue? ValueOf(int part, int slot) => slot == NoSlot ? null : _values[part, slot];

    /// <summary>Returns what a stable node's outputs depend on. A value that is computed again is a new object.</summary>
    private static object?[] KeyOf(GraphNode node, GraphValue?[] inputs) =>
        node.ReadsOnlyShape && inputs is [{ Items: [var tensor] }]
            ? [.. tensor.Sizes()]
            : [.. inputs];

    private void Store(Step step, int part, GraphValue[] results)
    {
        for (var i = 0; i < results.Length; i++)
        {
            if (i >= step.Outputs.Length || step.Outputs[i] == NoSlot)
            {
                results[i].Dispose();
                continue;
            }

            _values[part, step.Outputs[i]]?.Dispose();
            _values[part, step.Outputs[i]] = results[i];
        }
    }

    private sealed record Step(GraphNode Node, int[] Inputs, int[] Outputs)
    {
        /// <summary>The activations that no later step reads.</summary>
        public int[] LastUses { get; set; } = [];

        /// <summary>The inputs that a stable node's current outputs were computed from, by part.</summary>
        public Dictionary<int, object?[]> Keys { get; } = [];
    }
}
