using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>One execution of a node: the inputs and attributes that its operator function reads.</summary>
internal sealed class NodeCall(GraphNode node, GraphValue?[] inputs, RunMode mode)
{
    // LibTorch raises all errors as one type. These words mark a failed allocation or device, which is not the graph's fault.
    private static readonly string[] ResourceWords =
    [
        "CUDA",
        "CUDNN_",
        "CUBLAS_",
        "NVIDIA",
        "ALLOCATION_FAILED",
        "allocate memory",
        "not enough memory",
        "bad_alloc",
    ];

    /// <summary>The node.</summary>
    public GraphNode Node => node;

    /// <summary>The settings of the pass.</summary>
    public RunMode Mode => mode;

    /// <summary>The version of the model's operator set.</summary>
    public long Opset => mode.Model.Opset;

    /// <summary>The input values; null for an omitted one.</summary>
    public IReadOnlyList<GraphValue?> Values => inputs;

    /// <summary>The device that the node computes on: the host, if all of its inputs are there.</summary>
    public Device Device { get; } =
        Array.TrueForAll(inputs, input => input?.IsOnHost ?? true) ? CPU : mode.Device;

    /// <summary>All inputs, on <see cref="Device"/>.</summary>
    public Tensor[] All => [.. Enumerable.Range(0, inputs.Length).Select(input => this[input])];

    /// <summary>An input, on <see cref="Device"/>.</summary>
    public Tensor this[int input] => Value(input).On(Device);

    /// <summary>Returns whether an optional input is present.</summary>
    public bool Has(int input) => input < inputs.Length && inputs[input] is not null;

    /// <summary>Returns whether an optional output is used.</summary>
    public bool Wants(int output) =>
        output < node.Outputs.Length && node.Outputs[output].Length > 0;

    /// <summary>Returns a required input, wherever it is.</summary>
    public GraphValue Value(int input) =>
        Has(input) ? inputs[input]! : throw new InvalidInputException($"Input {input} is missing.");

    /// <summary>Returns an optional input, or null.</summary>
    public Tensor? Optional(int input) => Has(input) ? this[input] : null;

    /// <summary>Returns an operand of a matrix product or convolution in the precision of the pass.</summary>
    public Tensor Lower(Tensor operand) =>
        !mode.IsMixed ? operand.Widened()
        : operand.dtype is ScalarType.Float32 ? operand.to(ScalarType.BFloat16)
        : operand;

    /// <summary>Returns an optional input in the precision of matrix products, or null.</summary>
    public Tensor? LowerOptional(int input) => Has(input) ? Lower(this[input]) : null;

    /// <summary>Reads an input that holds sizes, axes or positions.</summary>
    public long[] Integers(int input) => Value(input).ToIntegers();

    /// <summary>Reads a list that older opsets have as an attribute, and newer ones as an input; null if it is neither.</summary>
    public long[]? Integers(int input, string attribute) =>
        Has(input) ? Integers(input) : Ints(attribute);

    /// <summary>Reads an input that holds one number.</summary>
    public double Number(int input) => Value(input).ToNumbers().Single();

    /// <summary>Returns whether an input is one number on the host that needs no gradient.</summary>
    public bool IsNumber(int input) =>
        Value(input)
            is {
                IsOnHost: true,
                IsParameter: false,
                Tensor: { requires_grad: false, ndim: <= 1 } tensor
            }
        && tensor.numel() == 1;

    /// <summary>Returns an integer attribute.</summary>
    public long Int(string attribute, long otherwise = 0) =>
        node.Source.Integer(attribute, otherwise);

    /// <summary>Returns an integer attribute as a boolean.</summary>
    public bool Flag(string attribute, bool otherwise = false) =>
        Int(attribute, otherwise ? 1 : 0) != 0;

    /// <summary>Returns a floating-point attribute.</summary>
    public double Float(string attribute, double otherwise) =>
        node.Source.Find(attribute)?.F ?? otherwise;

    /// <summary>Returns a string attribute.</summary>
    public string Text(string attribute, string otherwise) =>
        node.Source.Find(attribute)?.S.ToStringUtf8() ?? otherwise;

    /// <summary>Returns an attribute's integers, or null.</summary>
    public long[]? Ints(string attribute) => node.Source.Find(attribute)?.Ints.ToArray();

    /// <summary>Returns the attribute <c>axis</c> as a dimension of the first input.</summary>
    public int Axis(long otherwise) => Value(0).Tensor.Axis(Int("axis", otherwise));

    /// <summary>Runs the operator and frees its temporary tensors. The caller owns the results.</summary>
    /// <exception cref="InvalidInputException">The operator rejected its inputs.</exception>
    public GraphValue[] Execute()
    {
        using var scope = NewDisposeScope();
        try
        {
            var results = node.Run(this);
            if (results.Length > Array.FindLastIndex(node.Outputs, name => name.Length > 0))
                return results;

            Array.ForEach(results, result => result.Dispose());
            throw new InvalidInputException(
                $"It has {results.Length} outputs, but the graph uses {node.Outputs.Length}."
            );
        }
        catch (Exception error) when (IsCausedByGraph(error))
        {
            var shapes = inputs.OfType<GraphValue>().SelectMany(input => input.Items).Take(8);
            throw new InvalidInputException(
                $"The model failed at {node.Source.Describe()}, whose inputs have the shapes {string.Join(", ", shapes.Select(GraphTensors.DescribeShape))}: {FirstLine(error)}",
                error
            );
        }
    }

    private static string FirstLine(Exception error) => error.Message.Trim().Split('\n')[0].Trim();

    // A malformed node can break an operator function in many ways, such as with a list that is too short or a stride of zero.
    private static bool IsCausedByGraph(Exception error) =>
        error switch
        {
            ExternalException => !Array.Exists(ResourceWords, word =>
                FirstLine(error).Contains(word, StringComparison.Ordinal)
            ),
            InvalidInputException
            or ArgumentException
            or InvalidOperationException
            or ArithmeticException
            or IndexOutOfRangeException
            or KeyNotFoundException => true,
            _ => false,
        };
}
