using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Families;
using OrleansMl.Federated.Core.Measurements;

namespace OrleansMl.Federated.Core.Tables;

/// <summary>
/// Adds inputs and category values to a model without changing its predictions. New inputs follow the others, and new values follow
/// those of their category, so every feature keeps its place within its input.
/// </summary>
public static class ModelGrowth
{
    /// <summary>Returns the plan with the declared inputs and values that it lacks.</summary>
    public static ModelPlan Plan(ModelPlan start, IReadOnlyList<InputPlan> declared)
    {
        List<InputPlan> inputs =
        [
            .. start.Inputs.Select(input =>
                WithValues(input, declared.FirstOrDefault(each => each.Name == input.Name))
            ),
            .. declared
                .ExceptBy(start.Inputs.Select(input => input.Name), input => input.Name)
                .Select(FlagMissing),
        ];
        var width = inputs.Sum(input => input.Width);
        if (start.Combiner is [LinearLayer first, ..])
            return start with
            {
                Inputs = inputs,
                Combiner = [first with { Inputs = width }, .. start.Combiner.Skip(1)],
            };
        return LinearStarts.WithInputs(start, inputs);
    }

    /// <summary>Returns a grown model's tensors, in the order of <see cref="ParameterNames.Of"/>. A new value starts as any unlisted one.</summary>
    /// <param name="read">Reads one of the start's tensors by name.</param>
    public static IReadOnlyList<float[]> Widen(
        ModelPlan start,
        ModelPlan grown,
        Func<string, float[]> read
    )
    {
        var name = FirstLayerOf(start)!.Value.Weights;
        return
        [
            .. ParameterNames
                .Of(grown)
                .Select(tensor => tensor.Name == name ? WidenLayer() : read(tensor.Name)),
        ];

        float[] WidenLayer()
        {
            List<float> weights = [];
            foreach (var row in read(name).Chunk(start.Inputs.Sum(input => input.Width)))
            {
                var first = 0;
                foreach (var (before, after) in start.Inputs.Zip(grown.Inputs))
                {
                    weights.AddRange(row[first..(first + before.Width)]);
                    weights.AddRange(Enumerable.Repeat(row[first], after.Width - before.Width));
                    first += before.Width;
                }
                weights.AddRange(
                    new float[grown.Inputs.Skip(start.Inputs.Count).Sum(input => input.Width)]
                );
            }
            return [.. weights];
        }
    }

    /// <summary>Returns the start's signature with the grown model's values and new inputs.</summary>
    public static ModelSignature Extend(ModelSignature start, ModelSignature grown) =>
        start with
        {
            Inputs =
            [
                .. grown.Inputs.Select(input =>
                    start.Inputs.FirstOrDefault(each => each.Name == input.Name) is { } known
                        ? known with
                        {
                            Values = input.Values,
                        }
                        : input with
                        {
                            IsAdded = true,
                        }
                ),
            ],
        };

    /// <summary>Changes the first layer so that the model predicts every example as if it lacked the new inputs.</summary>
    public static void Omit(ModelPlan grown, AddedFeatures added, float[] weights, float[] biases)
    {
        var width = weights.Length / biases.Length;
        var first = 0;
        foreach (var input in grown.Inputs)
        {
            if (added.Inputs.Contains(input.Name))
                foreach (var (i, value) in EncodeMissing(input).Index())
                    for (var output = 0; output < biases.Length; output++)
                    {
                        ref var weight = ref weights[(output * width) + first + i];
                        biases[output] += value * weight;
                        weight = 0;
                    }
            first += input.Width;
        }
    }

    /// <summary>Returns the names of the tensors of the layer that reads the inputs' features, or null if that is not one linear layer.</summary>
    public static (string Weights, string Biases)? FirstLayerOf(ModelPlan plan)
    {
        var tensors = plan switch
        {
            { Family.Traits.HasGradients: false } or { Graph: not null } => null,
            { Combiner: [LinearLayer { Bias: true }, ..] } => ParameterNames.OfLayers(
                ParameterNames.Combiner,
                plan.Combiner
            ),
            { Combiner: [], Heads: [{ Layers: [LinearLayer { Bias: true }] } head] } =>
                ParameterNames.OfLayers(ParameterNames.Head(head.Name), head.Layers),
            _ => null,
        };
        return tensors is null ? null : (tensors[0].Name, tensors[1].Name);
    }

    /// <summary>Returns the features of a new input for an example that lacks it.</summary>
    internal static float[] EncodeMissing(InputPlan input)
    {
        var features = new float[input.Width];
        if (input.Transform is NumberTransform number)
            number.Write(number.Apply(double.NaN), isMissing: true, features);
        else if (input.Transform is CategoryTransform category)
            features[category.Values.ToList().IndexOf("") + 1] = 1;
        return features;
    }

    /// <summary>Returns the declared values that a category lacks. A missing value is none, because the start may count it as unlisted.</summary>
    internal static List<string> FindNewValues(InputPlan input, IEnumerable<string> declared) =>
        input.Transform is CategoryTransform category
            ?
            [
                .. declared
                    .Select(MeasurementPlans.Normalize)
                    .Except(category.Values.Select(MeasurementPlans.Normalize))
                    .Where(value => value.Length > 0),
            ]
            : [];

    private static InputPlan WithValues(InputPlan input, InputPlan? declared)
    {
        if (
            declared?.Transform is not CategoryTransform listed
            || FindNewValues(input, listed.Values) is not [_, ..] values
        )
            return input;

        var category = (CategoryTransform)input.Transform;
        var width = input.Width + values.Count;
        return input with
        {
            Transform = category with { Values = [.. category.Values, .. values] },
            Encoder = [new OneHotLayer(width)],
            Width = width,
        };
    }

    // Apps that lack a new flag must not count as if it were false.
    private static InputPlan FlagMissing(InputPlan input)
    {
        if (input.Transform is not BinaryTransform)
            return input;

        var number = new NumberTransform(Fill: 0.5, Shift: 0, Scale: 1, AllowsMissing: true)
        {
            FlagsMissing = true,
            Ramps = new([0, 1], [0.5f], Variance: 0.25f, IsSpread: false),
        };
        return input with { Transform = number, Width = number.Width };
    }
}
