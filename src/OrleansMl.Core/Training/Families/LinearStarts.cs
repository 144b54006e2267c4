using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Families;

/// <summary>
/// Presents a linear model as Newton's method needs it. Gradient descent gives categories an embedding, whose product with the output layer
/// is one weight per category.
/// </summary>
public static class LinearStarts
{
    /// <summary>Returns an output layer's weights for the one-hot features of <see cref="WithOneHot"/>.</summary>
    /// <param name="embedded">The model with its embeddings.</param>
    /// <param name="weights">Outputs × that model's features.</param>
    /// <param name="read">Reads another of its arrays by name.</param>
    public static float[] Multiply(ModelPlan embedded, float[] weights, Func<string, float[]> read)
    {
        ArgumentNullException.ThrowIfNull(embedded);
        ArgumentNullException.ThrowIfNull(read);
        var tables = embedded
            .Inputs.Select(input => IsEmbedded(input) ? read(TableOf(input)) : null)
            .ToList();
        List<float> products = [];
        foreach (var output in weights.Chunk(embedded.CombinerWidth))
        {
            var first = 0;
            foreach (var (input, table) in embedded.Inputs.Zip(tables))
            {
                var own = output[first..(first + input.Width)];
                products.AddRange(
                    table?.Chunk(input.Width).Select(vector => Dot(vector, own)) ?? own
                );
                first += input.Width;
            }
        }
        return [.. products];
    }

    /// <summary>Returns a linear model's plan with other inputs, and output layers that fit them.</summary>
    public static ModelPlan WithInputs(ModelPlan plan, IReadOnlyList<InputPlan> inputs)
    {
        ArgumentNullException.ThrowIfNull(plan);
        var width = inputs.Sum(input => input.Width);
        return plan with
        {
            Inputs = inputs,
            CombinerWidth = width,
            Heads =
            [
                .. plan.Heads.Select(head =>
                    head with
                    {
                        Layers = [(LinearLayer)head.Layers[0] with { Inputs = width }],
                    }
                ),
            ],
        };
    }

    /// <summary>Returns whether a stored model's scores are linear in its features, however it was trained.</summary>
    internal static bool HasLinearLayers(ModelPlan plan) =>
        plan is { Trees: null, Graph: null, Combiner.Count: 0 }
        && plan.Heads.All(head => head.Layers is [LinearLayer])
        && plan.Inputs.All(input =>
            input is { Tuning: null, Encoder: [] or [OneHotLayer or EmbeddingLayer] }
        );

    internal static ModelStart WithOneHot(ModelStart start) =>
        start.Plan.Inputs.Any(IsEmbedded)
            ? start with
            {
                Embedded = start.Plan,
                Plan = WithInputs(start.Plan, [.. start.Plan.Inputs.Select(ToOneHot)]),
            }
            : start;

    private static bool IsEmbedded(InputPlan input) => input.Encoder is [EmbeddingLayer];

    private static InputPlan ToOneHot(InputPlan input) =>
        input.Encoder is [EmbeddingLayer { Count: var count }]
            ? input with
            {
                Encoder = [new OneHotLayer(count)],
                Width = count,
            }
            : input;

    private static string TableOf(InputPlan input) =>
        ParameterNames.OfLayers(ParameterNames.Encoder(input.Name), input.Encoder)[0].Name;

    private static float Dot(float[] one, float[] other) => one.Zip(other, (x, y) => x * y).Sum();
}
