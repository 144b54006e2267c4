namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>
/// Backpropagation through time. The forward operator yields all hidden states, so the gates and the weights' gradients are computed
/// for all steps at once. Only the states' gradients need a loop.
/// </summary>
internal static class RecurrentRules
{
    public static Dictionary<string, Func<ForwardNode, Symbol?[]>> All =>
        new()
        {
            ["GRU"] = op =>
                JoinDirections(op, ["Sigmoid", "Tanh"], pass =>
                    Gru(pass, op.Flag("linear_before_reset"))
                ),
            ["LSTM"] = op => JoinDirections(op, ["Sigmoid", "Tanh", "Tanh"], Lstm),
            ["RNN"] = op => JoinDirections(op, ["Tanh"], Rnn),
        };

    private static Symbol?[] JoinDirections(
        ForwardNode op,
        string[] activations,
        Func<RecurrentDirection, Symbol?[]> differentiate
    )
    {
        var first = differentiate(new RecurrentDirection(op, 0, activations));
        if (op.Text("direction") != "bidirectional")
            return first;

        var second = differentiate(new RecurrentDirection(op, 1, activations));
        return
        [
            first[0]! + second[0]!,
            .. first
                .Zip(second, (one, other) => one is null ? null : Symbol.Concat(0, one, other!))
                .Skip(1),
        ];
    }

    private static Symbol?[] Rnn(RecurrentDirection pass)
    {
        var slopes = pass.Activate(0, pass.FromInput + pass.FromHidden).Slope;
        var (states, gates) = pass.Scan(
            [pass.Zeros],
            [pass.HiddenGradients, slopes],
            backward: true,
            (carried, step) =>
            {
                var gate = (carried[0] + step[0]) * step[1];
                return [gate.MatMul(pass.Recurrent), gate];
            }
        );
        return pass.InputGradients(gates, [(gates, pass.Previous)], states);
    }

    private static Symbol?[] Lstm(RecurrentDirection pass)
    {
        var sums = (pass.FromInput + pass.FromHidden).Split(2, 4);
        var input = pass.Activate(0, sums[0]);
        var output = pass.Activate(0, sums[1]);
        var forget = pass.Activate(0, sums[2]);
        var candidate = pass.Activate(1, sums[3]);
        var (_, cells) = pass.Scan(
            [pass.InitialState(1)],
            [forget.Value, input.Value * candidate.Value],
            backward: false,
            (carried, step) =>
            {
                var cell = (carried[0] * step[0]) + step[1];
                return [cell, cell];
            }
        );

        var squashed = pass.Activate(2, cells);
        var slopes = Symbol.Concat(
            2,
            input.Slope * candidate.Value,
            output.Slope * squashed.Value,
            forget.Slope * RecurrentDirection.Delay(cells, pass.InitialState(1)),
            candidate.Slope * input.Value
        );
        var (states, gates) = pass.Scan(
            [pass.Zeros, pass.Zeros],
            [
                pass.HiddenGradients,
                pass.FinalGradient(1),
                output.Value * squashed.Slope,
                slopes,
                forget.Value,
            ],
            backward: true,
            (carried, step) =>
            {
                var cellSlope = step[2];
                var gateSlopes = step[3];
                var kept = step[4];
                var hidden = carried[0] + step[0];
                var cell = carried[1] + step[1] + (hidden * cellSlope);
                var gate = Symbol.Concat(1, cell, hidden, cell, cell) * gateSlopes;
                return [gate.MatMul(pass.Recurrent), cell * kept, gate];
            }
        );
        return pass.InputGradients(gates, [(gates, pass.Previous)], states);
    }

    private static Symbol?[] Gru(RecurrentDirection pass, bool resetsAfter)
    {
        var fromInput = pass.FromInput.Split(2, 3);
        var fromHidden = pass.FromHidden.Split(2, 3);
        var weights = pass.Recurrent.Split(0, 3);
        var update = pass.Activate(0, fromInput[0] + fromHidden[0]);
        var reset = pass.Activate(0, fromInput[1] + fromHidden[1]);
        var gated = resetsAfter ? fromHidden[2] : pass.Previous;
        var recalled = resetsAfter
            ? reset.Value * gated
            : RecurrentDirection.Linear(
                reset.Value * gated,
                weights[2],
                pass.RecurrentBias.Split(0, 3)[2]
            );
        var candidate = pass.Activate(1, fromInput[2] + recalled);

        var (states, gates) = pass.Scan(
            [pass.Zeros],
            [
                pass.HiddenGradients,
                update.Slope * (pass.Previous - candidate.Value),
                reset.Slope * gated,
                candidate.Slope * (1 - update.Value),
                update.Value,
                reset.Value,
            ],
            backward: true,
            (carried, step) =>
            {
                var updateSlope = step[1];
                var resetSlope = step[2];
                var candidateSlope = step[3];
                var kept = step[4];
                var passed = step[5];
                var hidden = carried[0] + step[0];
                var ofCandidate = hidden * candidateSlope;
                var ofProduct = resetsAfter ? ofCandidate : ofCandidate.MatMul(weights[2]);
                var ofGates = Symbol.Concat(1, hidden * updateSlope, ofProduct * resetSlope);

                var throughCandidate = resetsAfter
                    ? (ofProduct * passed).MatMul(weights[2])
                    : ofProduct * passed;
                var throughGates = ofGates.MatMul(Symbol.Concat(0, weights[0], weights[1]));
                return
                [
                    (hidden * kept) + throughCandidate + throughGates,
                    Symbol.Concat(1, ofGates, ofCandidate),
                ];
            }
        );

        var parts = gates.Split(2, 3);
        var last = resetsAfter
            ? (parts[2] * reset.Value, pass.Previous)
            : (parts[2], reset.Value * gated);
        return pass.InputGradients(
            gates,
            [(parts[0], pass.Previous), (parts[1], pass.Previous), last],
            states
        );
    }
}
