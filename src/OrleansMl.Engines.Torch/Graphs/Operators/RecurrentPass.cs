using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>One direction of a recurrent layer.</summary>
internal sealed class RecurrentPass
{
    private readonly NodeCall _op;
    private readonly bool _isReversed;
    private readonly bool _isStandard;
    private readonly Tensor _steps;
    private readonly Tensor _weight;
    private readonly Tensor _bias;
    private readonly Tensor[] _initial;
    private readonly Func<Tensor, Tensor>[] _activations;

    /// <summary>Selects a direction's weights and initial states.</summary>
    /// <param name="op">The node.</param>
    /// <param name="direction">0, or 1 for the second direction of a bidirectional layer.</param>
    /// <param name="states">The number of state tensors.</param>
    /// <param name="standard">The operator's default activations.</param>
    public RecurrentPass(NodeCall op, int direction, int states, string[] standard)
    {
        var directionAxis = op.Flag("layout") ? 1 : 0;
        _op = op;
        _isReversed = direction == 1 || op.Text("direction", "") == "reverse";
        _steps = op[0].Widened().transpose(0, directionAxis);
        _weight = op[1][direction];
        Recurrent = op[2][direction];
        if (_steps.ndim != 3 || _weight.ndim != 2 || Recurrent.ndim != 2)
            throw new InvalidInputException("The input and the weights must have 3 dimensions.");

        var rows = Recurrent.shape[0];
        var hidden = Recurrent.shape[1];
        var biases = (
            op.Optional(3)?[direction] ?? zeros([2 * rows], _steps.dtype, op.Device)
        ).reshape(2, rows);
        _bias = biases[0];
        RecurrentBias = biases[1];
        Peepholes = op.Optional(7)?[direction].Chunks(3);
        _initial =
        [
            .. Enumerable
                .Range(5, states)
                .Select(input =>
                    op.Optional(input)
                        ?.Widened()
                        .select(directionAxis, direction)
                        .expand(_steps.shape[1], hidden)
                    ?? zeros([_steps.shape[1], hidden], _steps.dtype, op.Device)
                ),
        ];

        string[] names =
        [
            .. op.Node.Source.Find("activations")?.Strings.Select(name => name.ToStringUtf8())
                ?? [.. standard, .. standard],
        ];
        var own = Enumerable.Range(direction * standard.Length, standard.Length).ToList();
        _activations = [.. own.Select(index => ActivationAt(names, index))];
        _isStandard = own.Select(index => names[index])
            .SequenceEqual(standard, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>The weights of the hidden state.</summary>
    public Tensor Recurrent { get; }

    /// <summary>The bias of the hidden state's product.</summary>
    public Tensor RecurrentBias { get; }

    /// <summary>An LSTM's weights of the cell state in its input, output and forget gates; null if it has none.</summary>
    public Tensor[]? Peepholes { get; }

    private double Clip => _op.Float("clip", 0);

    /// <summary>Applies one of the layer's activations.</summary>
    public Tensor Activate(int index, Tensor x, bool clips = true) =>
        _activations[index](clips && Clip > 0 ? x.clamp(-Clip, Clip) : x);

    /// <summary>Runs a cell on each time step, and returns the outputs followed by the final states.</summary>
    /// <param name="cell">Computes the next states from the projected input and the current states.</param>
    public Tensor[] Unroll(Func<Tensor, Tensor[], Tensor[]> cell)
    {
        var inputs = F.linear(_steps, _weight, _bias).Unstack();
        var outputs = new Tensor[inputs.Length];
        var states = _initial;
        for (var i = 0; i < inputs.Length; i++)
        {
            using var scope = NewDisposeScope();
            var time = _isReversed ? inputs.Length - 1 - i : i;
            var next = cell(inputs[time], states);
            outputs[time] = next[0];

            // Past the end of its sequence, a row keeps its state and outputs zeros.
            if (_op.Optional(4)?.gt(time).unsqueeze(1) is { } isInside)
            {
                outputs[time] = next[0] * isInside;
                next = [.. next.Zip(states, (updated, old) => where(isInside, updated, old))];
            }
            scope.MoveToOuter([outputs[time], .. next]);
            states = next;
        }
        return [stack(outputs), .. states];
    }

    /// <summary>Runs a fused kernel, and returns the outputs followed by the final states; null if the kernel cannot run this layer.</summary>
    /// <param name="kernel">The ATen operator.</param>
    /// <param name="gateOrder">The ONNX gate at each of the kernel's positions.</param>
    public Tensor[]? TryFused(string kernel, int[] gateOrder)
    {
        if (
            !_isStandard
            || Clip > 0
            || Peepholes is not null
            || !HasFullLengths()
            || !HasValidShapes(gateOrder.Length)
        )
            return null;

        // cuDNN wants the four arrays adjacent in one buffer.
        Tensor[] arrays = [_weight, Recurrent, _bias, RecurrentBias];
        var buffer = cat([
            .. arrays
                .Select(array => array.reshape(gateOrder.Length, -1).Unstack())
                .SelectMany(gates => gateOrder.Select(gate => gates[gate])),
        ]);
        var weights = buffer
            .SplitInto([.. arrays.Select(array => array.numel())], 0)
            .Zip(arrays, (part, array) => part.view(array.shape));

        var steps = (_isReversed ? _steps.flip(0) : _steps).contiguous();
        var initial = Array.ConvertAll(_initial, state => state.unsqueeze(0).contiguous());
        return
            RecurrentKernels.TryRun(kernel, steps, initial, [.. weights])
                is [var outputs, .. var finals]
            ? [_isReversed ? outputs.flip(0) : outputs, .. finals.Select(state => state.squeeze(0))]
            : null;
    }

    private bool HasFullLengths() =>
        !_op.Has(4)
        || (
            _op.Value(4).IsOnHost
            && Array.TrueForAll(_op.Integers(4), length => length == _steps.shape[0])
        );

    // The kernels trust their caller with these.
    private bool HasValidShapes(int gates) =>
        _steps.numel() > 0
        && Recurrent.shape[0] == gates * Recurrent.shape[1]
        && _weight.shape.SequenceEqual([Recurrent.shape[0], _steps.shape[2]])
        && _initial.Concat([_weight, Recurrent, _bias]).All(x => x.dtype == _steps.dtype);

    private Func<Tensor, Tensor> ActivationAt(string[] names, int index)
    {
        // Only the activations that have coefficients take entries from the lists.
        var entry = names
            .Take(index)
            .Count(name => name.Equals("HardSigmoid", StringComparison.OrdinalIgnoreCase));
        return names[index].ToUpperInvariant() switch
        {
            "SIGMOID" => x => x.sigmoid(),
            "TANH" => x => x.tanh(),
            "RELU" => x => x.relu(),
            _ => x =>
                ActivationOperators.ApplyHardSigmoid(
                    x,
                    Coefficient("alpha", 0.2),
                    Coefficient("beta", 0.5)
                ),
        };

        double Coefficient(string name, double otherwise) =>
            _op.Node.Source.Find($"activation_{name}")?.Floats is { } list && entry < list.Count
                ? list[entry]
                : otherwise;
    }
}
