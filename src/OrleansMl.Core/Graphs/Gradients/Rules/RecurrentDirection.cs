using OrleansMl.Core.Graphs.Ir;
using static OrleansMl.Core.Graphs.GraphWriter;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Graphs.Gradients.Rules;

/// <summary>
/// One direction of a recurrent layer. Its sequences are [time, batch, width], in the order in which the direction reads them.
/// Steps beyond a sequence's length receive no gradient, so the recurrence itself needs no masks.
/// </summary>
internal sealed class RecurrentDirection
{
    private static readonly string[] Activations = ["Sigmoid", "Tanh", "Relu", "HardSigmoid"];

    private readonly ForwardNode _op;
    private readonly int _index;
    private readonly string[] _activations;
    private readonly Symbol _lengths;
    private readonly Symbol _steps;

    public RecurrentDirection(ForwardNode op, int index, string[] defaultActivations)
    {
        _op = op;
        _index = index;
        _activations = op.Node.Find("activations") is { Strings.Count: > 0 } given
            ?
            [
                .. given
                    .Strings.Skip(index * defaultActivations.Length)
                    .Select(name =>
                        Activations.First(known =>
                            known.Equals(name.ToStringUtf8(), StringComparison.OrdinalIgnoreCase)
                        )
                    ),
            ]
            : defaultActivations;
        _lengths = op.Optional(4)?.Cast(DataType.Int64)
            ?? op.Shape().At(0).Apply("Expand", op.Shape().At(1));
        _steps = op.Shape().At(0).Positions().Reshape(-1, 1, 1);

        Zeros = op[0].Filled(Symbol.Concat(0, op.Shape().At(1), op.Shape(2).At(2)), 0);
        Previous = Delay(
            InOrder(op.RequireOutput(0, op[0].Type).Select(1, index)),
            InitialState(0)
        );
    }

    /// <summary>A state of zeros, [batch, hidden].</summary>
    public Symbol Zeros { get; }

    /// <summary>The hidden state before each step.</summary>
    public Symbol Previous { get; }

    /// <summary>The recurrent weights, [gates × hidden, hidden].</summary>
    public Symbol Recurrent => _op[2].Select(0, _index);

    public Symbol RecurrentBias => Biases[1];

    /// <summary>The input's contribution to the gates.</summary>
    public Symbol FromInput => Linear(InOrder(_op[0]), _op[1].Select(0, _index), Biases[0]);

    /// <summary>The previous hidden state's contribution to the gates.</summary>
    public Symbol FromHidden => Linear(Previous, Recurrent, RecurrentBias);

    /// <summary>The gradient that each hidden state receives from outside the layer.</summary>
    public Symbol HiddenGradients =>
        _op.Gradients[0] is { } all
            ? (InOrder(all.Select(1, _index)) * StepMask("LessOrEqual")) + FinalGradient(0)
            : FinalGradient(0);

    private Symbol[] Biases =>
        (_op.Optional(3)?.Select(0, _index) ?? Zeros.Filled(_op.Shape(1).At(1) * 2, 0)).Split(0, 2);

    public static Symbol Linear(Symbol x, Symbol weights, Symbol bias) =>
        x.MatMul(weights.Transpose(1, 0)) + bias;

    /// <summary>Returns the state before each step, given the state after each.</summary>
    public static Symbol Delay(Symbol states, Symbol initial) =>
        Symbol.Concat(0, initial.Unsqueeze(0), states).Slice(0, -1);

    /// <summary>Returns the initial hidden state (0) or cell state (1).</summary>
    public Symbol InitialState(int state) => _op.Optional(5 + state)?.Select(0, _index) ?? Zeros;

    /// <summary>Returns the gradient of the final hidden state (0) or cell state (1), placed at each sequence's last step.</summary>
    public Symbol FinalGradient(int state) =>
        (_op.Gradients.ElementAtOrDefault(1 + state)?.Select(0, _index) ?? Zeros)
        * StepMask("Equal");

    public (Symbol Value, Symbol Slope) Activate(int activation, Symbol x)
    {
        var y = x.Apply(_activations[activation]);
        return (y, UnaryRules.Slope(_activations[activation], y));
    }

    /// <summary>Returns this direction's part of the gradient of each of the node's inputs.</summary>
    /// <param name="gates">The gradient of <see cref="FromInput"/>.</param>
    /// <param name="products">For each block of rows of the recurrent weights, the gradient of its product, and the state that it multiplies.</param>
    /// <param name="states">The gradients of the initial states.</param>
    public Symbol?[] InputGradients(
        Symbol gates,
        (Symbol Gradient, Symbol State)[] products,
        Symbol[] states
    )
    {
        return
        [
            InOrder(gates.MatMul(_op[1].Select(0, _index))),
            Outer(gates, InOrder(_op[0])),
            Symbol.Concat(
                1,
                [.. products.Select(product => Outer(product.Gradient, product.State))]
            ),
            Symbol.Concat(
                1,
                [
                    .. products
                        .Select(product => product.Gradient)
                        .Prepend(gates)
                        .Select(gradient => gradient.Flatten(2).Sum(0)),
                ]
            ),
            null,
            .. states.Select(state => state.Unsqueeze(0)),
        ];

        static Symbol Outer(Symbol gradient, Symbol x) =>
            gradient.Flatten(2).Gemm(x.Flatten(2), transposeA: true).Unsqueeze(0);
    }

    /// <summary>Adds a Scan over time, and returns its final states and its output sequence.</summary>
    /// <param name="initial">The initial states, which are matrices.</param>
    /// <param name="sequences">The sequences of which each step reads one matrix.</param>
    /// <param name="backward">Whether the last step comes first.</param>
    /// <param name="step">Returns the next states followed by one output, given the states and the sequences' matrices.</param>
    public (Symbol[] States, Symbol Outputs) Scan(
        Symbol[] initial,
        Symbol[] sequences,
        bool backward,
        Func<Symbol[], Symbol[], Symbol[]> step
    )
    {
        var nodes = _op.Forward.Graph.Node;
        var first = nodes.Count;
        var name = $"{_op.Node.Output[0]}/scan{nodes.Count}";
        Symbol[] inputs =
        [
            .. initial
                .Concat(sequences)
                .Select((input, i) => input with { Name = $"{name}/input{i}" }),
        ];
        Symbol[] outputs =
        [
            .. step(inputs[..initial.Length], inputs[initial.Length..])
                .Select(
                    (output, i) =>
                        output with
                        {
                            Name = output.Writer.Node(
                                "Identity",
                                [output.Name],
                                output: $"{name}/output{i}"
                            ),
                        }
                ),
        ];

        // The step was written to the main graph. Its loop-invariant nodes stay there, and the originals of the others are pruned later.
        var body = new GraphProto
        {
            Name = name,
            Input = { inputs.Select(DeclareMatrix) },
            Output = { outputs.Select(DeclareMatrix) },
        };
        HashSet<string> varying = [.. inputs.Select(input => input.Name)];
        foreach (var node in nodes.Skip(first).Where(node => node.Input.Any(varying.Contains)))
        {
            body.Node.Add(node);
            varying.UnionWith(node.Output);
        }

        var direction = backward ? 1L : 0;
        var results = initial[0]
            .Outputs(
                "Scan",
                outputs.Length,
                [
                    .. initial.Skip(1),
                    .. sequences,
                    new AttributeProto
                    {
                        Name = "body",
                        Type = AttributeProto.Types.AttributeType.Graph,
                        G = body,
                    },
                    Integer("num_scan_inputs", sequences.Length),
                    IntegerList("scan_input_directions", sequences.Select(_ => direction)),
                    IntegerList("scan_output_directions", direction),
                ]
            );
        return (results[..^1], results[^1]);
    }

    private static ValueInfoProto DeclareMatrix(Symbol value)
    {
        var declaration = value.Declare();
        declaration.Type.TensorType.Shape = new()
        {
            Dim =
            {
                new TensorShapeProto.Types.Dimension(),
                new TensorShapeProto.Types.Dimension(),
            },
        };
        return declaration;
    }

    private Symbol InOrder(Symbol sequence) =>
        _index == 1 || _op.Text("direction") == "reverse"
            ? sequence.Apply("ReverseSequence", _lengths)
            : sequence;

    /// <summary>Compares each step with its sequence's last: [time, batch, 1].</summary>
    private Symbol StepMask(string comparison) =>
        _steps.Compare(comparison, _lengths.Unsqueeze(1) - 1).Cast(Zeros.Type);
}
