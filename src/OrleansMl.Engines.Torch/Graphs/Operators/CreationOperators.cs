using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs.Operators;

/// <summary>Operators that create constant or random tensors.</summary>
internal static class CreationOperators
{
    public static Tensor Constant(NodeCall op) =>
        op.Node.Source.Attribute.Single() switch
        {
            { T: { } value } => GraphTensors.Load(op.Mode.Model, value),
            { Name: "value_float", F: var value } => tensor(value),
            { Name: "value_int", I: var value } => tensor(value),
            { Name: "value_floats", Floats: var values } => tensor(values.ToArray()),
            { Name: "value_ints", Ints: var values } => tensor(values.ToArray()),
            _ => throw new InvalidInputException("It has no value."),
        };

    // A broadcast scalar takes no memory. No operator writes to a tensor that it did not create.
    public static Tensor ConstantOfShape(NodeCall op)
    {
        var value = op.Node.Source.Find("value")?.T is { } proto
            ? GraphTensors.Load(op.Mode.Model, proto)
            : tensor(0f);
        return value.reshape([]).expand(op.Integers(0));
    }

    public static Tensor Range(NodeCall op)
    {
        var type = op.Value(0).Tensor.dtype;
        var start = op.Number(0);
        var limit = op.Number(1);
        var delta = op.Number(2);
        var count = checked((long)Math.Max(0, Math.Ceiling((limit - start) / delta)));
        return ((arange(count, ScalarType.Float64) * delta) + start).to(type);
    }

    public static Tensor EyeLike(NodeCall op)
    {
        var like = op.Value(0).Tensor;
        var diagonal = op.Int("k");
        return ones(like.shape).triu(diagonal).tril(diagonal).to(TypeOf(op, like.dtype));
    }

    public static Tensor RandomNormal(NodeCall op) =>
        Normal(op, op.Ints("shape") ?? [], ScalarType.Float32);

    public static Tensor RandomNormalLike(NodeCall op) =>
        Normal(op, op[0].shape, op[0].Widened().dtype);

    public static Tensor RandomUniform(NodeCall op) =>
        Uniform(op, op.Ints("shape") ?? [], ScalarType.Float32);

    public static Tensor RandomUniformLike(NodeCall op) =>
        Uniform(op, op[0].shape, op[0].Widened().dtype);

    public static Tensor Bernoulli(NodeCall op) =>
        Draw(op, op[0].shape, ScalarType.Float32, x => x.uniform_(0, 1))
            .lt(op.Value(0).On(op.Mode.Device))
            .to(TypeOf(op, op[0].dtype));

    private static ScalarType TypeOf(NodeCall op, ScalarType otherwise) =>
        op.Int("dtype") is > 0 and var type ? GraphTensors.TypeOf(type) : otherwise;

    private static Tensor Normal(NodeCall op, long[] shape, ScalarType type) =>
        Draw(op, shape, TypeOf(op, type), x =>
            x.normal_(op.Float("mean", 0), op.Float("scale", 1))
        );

    private static Tensor Uniform(NodeCall op, long[] shape, ScalarType type) =>
        Draw(op, shape, TypeOf(op, type), x => x.uniform_(op.Float("low", 0), op.Float("high", 1)));

    // A pass that measures memory must not advance the generator.
    private static Tensor Draw(
        NodeCall op,
        long[] shape,
        ScalarType type,
        Func<Tensor, Tensor> fill
    )
    {
        var x = zeros(shape, type, op.Mode.Device);
        return op.Mode.Estimate is null ? fill(x) : x;
    }
}
