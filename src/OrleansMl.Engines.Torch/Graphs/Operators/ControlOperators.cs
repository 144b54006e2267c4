using OrleansMl.Contracts;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Conditions, loops and sequences.</summary>
internal static class ControlOperators
{
    /// <summary>A loop without end must not hold a worker forever.</summary>
    private const int MaxIterations = 100_000;

    public static GraphValue[] If(NodeCall op) =>
        op
            .Node.Subgraphs[op.Number(0) != 0 ? "then_branch" : "else_branch"]
            .Run(Captured(op), op.Mode);

    public static GraphValue[] Loop(NodeCall op)
    {
        var limit = op.Has(0) ? op.Integers(0)[0] : long.MaxValue;
        var carried = op.Node.Source.Input.Count - 2;
        using var condition = op.Has(1) ? op.Value(1).Share() : new GraphValue(tensor(true));
        using var loop = new LoopState(
            op,
            [condition, .. Enumerable.Range(2, carried).Select(op.Value)]
        );
        for (var i = 0L; i < limit && loop.Carried[0].ToIntegers()[0] != 0; i++)
        {
            if (i == MaxIterations)
                throw new InvalidInputException(
                    $"The loop did not end within {MaxIterations:N0} iterations."
                );

            loop.Advance([loop.Own(tensor(i)), .. loop.Carried, .. Captured(op)]);
        }
        return loop.Results(skipped: 1, (steps, _) => steps);
    }

    public static GraphValue[] Scan(NodeCall op)
    {
        var scanned = (int)op.Int("num_scan_inputs");
        var carried = op.Node.Source.Input.Count - scanned;
        var inputs = Enumerable
            .Range(0, scanned)
            .Select(i =>
                Orient("input", op[carried + i].movedim([Setting("input_axes", i)], [0]), i)
                    .Unstack()
            )
            .ToList();
        using var loop = new LoopState(op, [.. Enumerable.Range(0, carried).Select(op.Value)]);
        for (var i = 0; i < inputs[0].Length; i++)
        {
            var slices = inputs.Select(steps => loop.Own(steps[i]));
            loop.Advance([.. loop.Carried, .. slices, .. Captured(op)]);
        }
        return loop.Results(skipped: 0, (steps, i) =>
            Orient("output", steps, i).movedim([0], [Setting("output_axes", i)])
        );

        long Setting(string name, int i) => op.Ints($"scan_{name}")?[i] ?? 0;

        Tensor Orient(string side, Tensor steps, int i) =>
            Setting($"{side}_directions", i) == 0 ? steps : steps.flip(0);
    }

    public static GraphValue[] SplitToSequence(NodeCall op)
    {
        var x = op[0];
        var axis = op.Axis(0);
        if (!op.Has(1) && !op.Flag("keepdims", otherwise: true))
            return [GraphValue.Sequence(x.Unstack(axis))];
        if (op.Has(1) && op.Value(1).Tensor.ndim > 0)
            return [GraphValue.Sequence(x.SplitInto(op.Integers(1), axis))];

        var size = op.Has(1) ? op.Integers(1)[0] : 1;
        if (size < 1)
            throw new InvalidInputException($"The size of a part must be positive, but is {size}.");

        var (whole, rest) = Math.DivRem(x.shape[axis], size);
        var sizes = Enumerable.Repeat(size, (int)whole).Concat(rest > 0 ? [rest] : []);
        return [GraphValue.Sequence(x.SplitInto([.. sizes], axis))];
    }

    public static GraphValue[] SequenceEmpty(NodeCall _) => [GraphValue.Sequence([])];

    public static GraphValue[] SequenceConstruct(NodeCall op) => [GraphValue.Sequence(op.All)];

    public static GraphValue[] SequenceInsert(NodeCall op)
    {
        List<Tensor> items = [.. op.Value(0).Items];
        var position = op.Has(2) ? (int)op.Integers(2)[0] : items.Count;
        items.Insert(position < 0 ? position + items.Count : position, op[1]);
        return [GraphValue.Sequence(items)];
    }

    public static Tensor SequenceAt(NodeCall op)
    {
        var items = op.Value(0).Items;
        var position = (int)op.Integers(1)[0];
        return items[position < 0 ? position + items.Count : position];
    }

    public static Tensor SequenceLength(NodeCall op) => tensor((long)op.Value(0).Items.Count);

    public static Tensor ConcatFromSequence(NodeCall op)
    {
        Tensor[] items = [.. op.Value(0).Items.Select(item => item.to(op.Device))];
        return op.Flag("new_axis") ? stack(items, op.Int("axis")) : cat(items, op.Int("axis"));
    }

    private static GraphValue[] Captured(NodeCall op) =>
        [.. op.Values.Skip(op.Node.Source.Input.Count).OfType<GraphValue>()];
}
