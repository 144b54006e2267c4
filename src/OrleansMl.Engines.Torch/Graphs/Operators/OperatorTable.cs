using System.Collections.Frozen;
using System.Reflection;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Finds each ONNX operator's function: the public method of its name in one of the operator classes.</summary>
internal static class OperatorTable
{
    private static readonly Type[] Classes =
    [
        typeof(ActivationOperators),
        typeof(AttentionOperators),
        typeof(ControlOperators),
        typeof(ConvolutionOperators),
        typeof(CreationOperators),
        typeof(ElementwiseOperators),
        typeof(IndexOperators),
        typeof(MatrixOperators),
        typeof(NormalizationOperators),
        typeof(RecurrentOperators),
        typeof(ReductionOperators),
        typeof(ResizeOperators),
        typeof(ShapeOperators),
    ];

    /// <summary>The functions by operator name.</summary>
    public static FrozenDictionary<string, Func<NodeCall, GraphValue[]>> Functions { get; } =
        Classes
            .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
            .ToFrozenDictionary(method => method.Name, Adapt);

    /// <summary>Wraps a function that returns one tensor.</summary>
    public static Func<NodeCall, GraphValue[]> Adapt(Func<NodeCall, Tensor> function) =>
        call => [new GraphValue(function(call))];

    private static Func<NodeCall, GraphValue[]> Adapt(MethodInfo method)
    {
        if (method.ReturnType == typeof(Tensor))
            return Adapt(method.CreateDelegate<Func<NodeCall, Tensor>>());
        if (method.ReturnType == typeof(GraphValue[]))
            return method.CreateDelegate<Func<NodeCall, GraphValue[]>>();

        var function = method.CreateDelegate<Func<NodeCall, Tensor[]>>();
        return call => Array.ConvertAll(function(call), tensor => new GraphValue(tensor));
    }
}
