using OrleansMl.Contracts;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>The sliding window of a convolution or a pooling layer, with one entry for each spatial dimension.</summary>
internal sealed class KernelWindow
{
    private readonly string _autoPad;

    /// <summary>Reads a node's window, and resolves automatic padding.</summary>
    /// <param name="op">The node.</param>
    /// <param name="kernel">The kernel's size.</param>
    public KernelWindow(NodeCall op, long[] kernel)
    {
        var rank = kernel.Length;
        if (rank is < 1 or > 3 || op[0].ndim != rank + 2)
            throw new InvalidInputException(
                $"A kernel has 1 to 3 dimensions, and its input has 2 more; got {rank} and {op[0].ndim}."
            );

        Kernel = kernel;
        Input = op[0].shape[2..];
        _autoPad = op.Text("auto_pad", "NOTSET");
        Strides = op.Ints("strides") ?? Map(_ => 1);
        Dilations = op.Ints("dilations") ?? Map(_ => 1);
        var pads = (_autoPad == "VALID" ? null : op.Ints("pads")) ?? new long[2 * rank];
        if (
            Strides.Length != rank
            || Dilations.Length != rank
            || pads.Length != 2 * rank
            || Kernel.Concat(Strides).Concat(Dilations).Min() < 1
        )
            throw new InvalidInputException(
                $"Expected a positive kernel size, stride and dilation, and two pads, for each of {rank} dimensions."
            );

        Before = pads[..rank];
        After = pads[rank..];
        if (IsSame)
            Distribute(
                Map(i =>
                    Math.Max(0, ((Input[i] - 1) / Strides[i] * Strides[i]) + Span(i) - Input[i])
                )
            );
    }

    /// <summary>The input's size.</summary>
    public long[] Input { get; }

    /// <summary>The kernel's size.</summary>
    public long[] Kernel { get; }

    /// <summary>The steps between windows.</summary>
    public long[] Strides { get; }

    /// <summary>The steps within a window.</summary>
    public long[] Dilations { get; }

    /// <summary>The padding at the start.</summary>
    public long[] Before { get; private set; }

    /// <summary>The padding at the end.</summary>
    public long[] After { get; private set; }

    /// <summary>Whether the padding is chosen so that only the stride changes the size.</summary>
    public bool IsSame => _autoPad is "SAME_UPPER" or "SAME_LOWER";

    /// <summary>Whether both ends have the same padding, which LibTorch's operators apply without a copy.</summary>
    public bool IsSymmetric => Before.SequenceEqual(After) && Before.Min() >= 0;

    /// <summary>Whether LibTorch's pooling operators accept the padding.</summary>
    public bool FitsPooling =>
        IsSymmetric && Before.Zip(Kernel).All(pair => pair.First <= pair.Second / 2);

    /// <summary>Returns the number of positions that a dilated kernel covers.</summary>
    public long Span(int dimension) => ((Kernel[dimension] - 1) * Dilations[dimension]) + 1;

    /// <summary>Computes a value for each dimension.</summary>
    public long[] Map(Func<int, long> valueOf) =>
        [.. Enumerable.Range(0, Kernel.Length).Select(valueOf)];

    /// <summary>Divides a total padding between the ends. The odd position goes to the end only with <c>SAME_UPPER</c>.</summary>
    public void Distribute(long[] total)
    {
        var smaller = Map(i => total[i] >> 1);
        var larger = Map(i => total[i] - smaller[i]);
        (Before, After) = _autoPad == "SAME_UPPER" ? (smaller, larger) : (larger, smaller);
    }

    /// <summary>Returns the further padding that a last, partial window needs. That window must start before the end's padding.</summary>
    public long[] Overhang() =>
        Map(i =>
        {
            var room = Input[i] + Before[i] + After[i] - Span(i);
            var lastStart = (room + Strides[i] - 1) / Strides[i] * Strides[i];
            return lastStart < Input[i] + Before[i] ? lastStart - room : 0;
        });
}
