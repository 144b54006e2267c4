using TorchSharp;
using static TorchSharp.torch;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Recurrent layers. They use LibTorch's fused kernels unless they have options that PyTorch's layers lack.</summary>
internal static class RecurrentOperators
{
    // LibTorch orders the gates i, f, c, o and r, z, h. ONNX orders them i, o, f, c and z, r, h.
    private static readonly int[] LstmGateOrder = [0, 2, 3, 1];
    private static readonly int[] GruGateOrder = [1, 0, 2];

    public static Tensor[] RNN(NodeCall op) =>
        Recur(op, states: 1, ["Tanh"], pass =>
            pass.Unroll(
                (input, state) =>
                    [
                        pass.Activate(
                            0,
                            input + F.linear(state[0], pass.Recurrent, pass.RecurrentBias)
                        ),
                    ]
            )
        );

    public static Tensor[] GRU(NodeCall op)
    {
        var resetsAfter = op.Flag("linear_before_reset");
        return Recur(op, states: 1, ["Sigmoid", "Tanh"], pass =>
            (resetsAfter ? pass.TryFused("aten::gru", GruGateOrder) : null)
            ?? pass.Unroll((input, state) => StepGru(pass, input, state[0], resetsAfter))
        );
    }

    public static Tensor[] LSTM(NodeCall op) =>
        Recur(op, states: 2, ["Sigmoid", "Tanh", "Tanh"], pass =>
            pass.TryFused("aten::lstm", LstmGateOrder)
            ?? pass.Unroll((input, state) => StepLstm(pass, input, state[0], state[1]))
        );

    private static Tensor[] StepGru(
        RecurrentPass pass,
        Tensor input,
        Tensor hidden,
        bool resetsAfter
    )
    {
        var fromInput = input.Chunks(3, 1);
        var fromHidden = F.linear(hidden, pass.Recurrent, pass.RecurrentBias).Chunks(3, 1);
        var update = pass.Activate(0, fromInput[0] + fromHidden[0]);
        var reset = pass.Activate(0, fromInput[1] + fromHidden[1]);
        var recalled = resetsAfter
            ? reset * fromHidden[2]
            : F.linear(
                reset * hidden,
                pass.Recurrent.Chunks(3)[2],
                pass.RecurrentBias.Chunks(3)[2]
            );
        var candidate = pass.Activate(1, fromInput[2] + recalled);
        return [candidate + (update * (hidden - candidate))];
    }

    private static Tensor[] StepLstm(RecurrentPass pass, Tensor input, Tensor hidden, Tensor cell)
    {
        var gates = (input + F.linear(hidden, pass.Recurrent, pass.RecurrentBias)).Chunks(4, 1);
        var next = (Gate(2, cell) * cell) + (Gate(0, cell) * pass.Activate(1, gates[3]));
        return [Gate(1, next) * pass.Activate(2, next, clips: false), next];

        Tensor Gate(int gate, Tensor seen) =>
            pass.Activate(
                0,
                pass.Peepholes is { } peepholes
                    ? gates[gate] + (peepholes[gate] * seen)
                    : gates[gate]
            );
    }

    /// <summary>Runs each direction, and returns the outputs of all time steps followed by the final states.</summary>
    private static Tensor[] Recur(
        NodeCall op,
        int states,
        string[] activations,
        Func<RecurrentPass, Tensor[]> run
    )
    {
        var directions = op.Text("direction", "forward") == "bidirectional" ? 2 : 1;
        var passes = Enumerable
            .Range(0, directions)
            .Select(direction => run(new RecurrentPass(op, direction, states, activations)))
            .ToList();
        var outputs = stack([.. passes.Select(pass => pass[0])], 1);
        var finals = Enumerable
            .Range(1, states)
            .Select(state => stack([.. passes.Select(pass => pass[state])]));
        return op.Flag("layout")
            ? [outputs.permute(2, 0, 1, 3), .. finals.Select(state => state.transpose(0, 1))]
            : [outputs, .. finals];
    }
}
