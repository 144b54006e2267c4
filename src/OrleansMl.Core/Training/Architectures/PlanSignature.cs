using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Defines the signature of a plan's exported model. This is the only place that names its tensors.</summary>
public static class PlanSignature
{
    /// <summary>The maximum number of category values listed in a signature.</summary>
    public const int MaxListedValues = 1_000;

    /// <summary>The maximum total length of the listed values.</summary>
    public const int MaxListedCharacters = 32_768;

    /// <summary>The signature of the exported model; the first dimension of every tensor is the batch.</summary>
    public static ModelSignature Of(ModelPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        if (plan.Graph is { Served: { } served } graph)
            return graph.Objective!.Describe(
                served with
                {
                    Inputs =
                    [
                        .. graph
                            .Inputs.Where(input => !input.IsLossOnly)
                            .SelectMany(input => input.Served()),
                    ],
                    RowByRow = graph.IsRowByRow,
                }
            );

        if (plan.Heads is [{ Task: { } task } only])
            return task.Describe(only, [.. plan.Inputs.Select(Served)]);

        var classes = plan.Heads.FirstOrDefault(h => h.Type == FeatureType.Category)?.Classes ?? [];
        return new ModelSignature
        {
            RowByRow = plan.Graph?.IsRowByRow
                ?? plan.Inputs.Any(input => input.FindEncoder() is { IsRowByRow: true }),
            Inputs =
            [
                .. plan.Graph?.Inputs.Select(input => input.Tensor) ?? plan.Inputs.Select(Served),
            ],
            Outputs =
            [
                .. plan.Heads.SelectMany(head =>
                    Outputs(head, plan.CombinerWidth)
                        .Select(output =>
                            output with
                            {
                                Threshold = output.Name == head.Name ? head.Threshold : null,
                                Column =
                                    output.Name != head.Name
                                    || head.Column == head.Name
                                    || head.Tag is not null
                                        ? null
                                        : head.Column,
                                Tag = head.Tag?.Value,
                                Datatype =
                                    plan.Graph?.DoubleOutputs.Contains(output.Name) == true
                                        ? "FP64"
                                        : output.Datatype,
                            }
                        )
                ),
                .. plan.Graph?.KeptOutputs ?? [],
            ],
            ClassLabels = classes,
            Task = plan.Heads[0].Type switch
            {
                FeatureType.Category => "classification",
                FeatureType.Binary => "binary",
                FeatureType.Number when plan.Heads[0].Shape.Count == 0 => "regression",
                _ => "unknown",
            },
        };
    }

    /// <summary>Returns a network's input with all that determines how raw values are read.</summary>
    public static TensorSignature Served(InputPlan input) =>
        Input(input) with
        {
            Column = input.Column == input.Name ? null : input.Column,
            Kind = input.Source?.Kind,
            Values = Values(input.Transform),
            Feature = input.Source?.Feature,
            ImputedValue = input.ImputedValue,
            Normalized = input.Transform switch
            {
                // An inherited vocabulary may have other spellings.
                CategoryTransform { FromInteger: false } category => category.Values.All(value =>
                    value == ValueText.Normalize(value)
                ),
                var other => other is TextTransform or TagsTransform,
            },
        };

    /// <summary>Returns a name that two tensors of a model would share, or null.</summary>
    internal static string? FindRepeatedName(ModelPlan plan)
    {
        var signature = Of(plan);
        return signature
            .Inputs.Concat(signature.Outputs)
            .CountBy(tensor => tensor.Name)
            .FirstOrDefault(name => name.Value > 1)
            .Key;
    }

    /// <summary>Returns whether a signature has room for a complete vocabulary.</summary>
    internal static bool CanList(IReadOnlyList<string> values) =>
        values.Count <= MaxListedValues && values.Sum(value => value.Length) <= MaxListedCharacters;

    /// <summary>Returns the outputs of the exported graph. They are those of the signature, unless a step after the graph converts one.</summary>
    public static IReadOnlyList<TensorSignature> GraphOutputsOf(ModelPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return (plan.Graph?.Served ?? Of(plan)).Outputs;
    }

    /// <summary>The output with a category's probabilities, N×C.</summary>
    public static string ProbabilitiesOutput(HeadPlan head)
    {
        ArgumentNullException.ThrowIfNull(head);
        return ModelOutputs.ProbabilitiesName(head.Name);
    }

    /// <summary>The output with the probability of true, N.</summary>
    public static string ProbabilityOutput(HeadPlan head)
    {
        ArgumentNullException.ThrowIfNull(head);
        return ModelOutputs.ProbabilityName(head.Name);
    }

    private static List<string> Values(InputTransform transform)
    {
        if (transform is not CategoryTransform { Complete: true } category)
            return [];
        List<string> values = [.. category.Values.Where(value => value.Length > 0)];
        return CanList(values) ? values : [];
    }

    /// <summary>Returns an input's name, datatype and shape.</summary>
    public static TensorSignature Input(InputPlan input) =>
        input.Transform switch
        {
            ImageTransform { Resize: not null, Mask: null } or TokenTransform => Tensor(
                input.Name,
                "BYTES",
                -1,
                1
            ) with
            {
                Preprocessed = true,
            },
            ImageTransform image => Tensor(
                input.Name,
                "UINT8",
                -1,
                image.Height,
                image.Width,
                image.Channels
            ),
            NumberTransform number => Tensor(input.Name, number.Datatype, -1, 1) with
            {
                AllowsMissing = number.AllowsMissing,
            },
            CategoryTransform category => Tensor(
                input.Name,
                category.FromInteger ? "INT64" : "BYTES",
                -1,
                1
            ) with
            {
                AllowsMissing = category.AllowsMissing,
            },
            DateTransform date => Tensor(input.Name, "INT64", -1, 1) with
            {
                AllowsMissing = date.AllowsMissing,
            },
            TextTransform text => Tensor(input.Name, "BYTES", -1, 1) with
            {
                AllowsMissing = text.AllowsMissing,
            },
            TagsTransform tags => Tensor(input.Name, "BYTES", -1, 1) with
            {
                AllowsMissing = tags.AllowsMissing,
            },
            BinaryTransform { AllowsMissing: true } => Tensor(input.Name, "FP32", -1, 1) with
            {
                AllowsMissing = true,
            },
            BinaryTransform => Tensor(input.Name, "BOOL", -1, 1),
            VectorTransform { Encoder: { } encoder } => Tensor(input.Name, "BYTES", -1, 1) with
            {
                Preprocessed = true,
                AllowsMissing = encoder.AllowsMissing,
            },
            TensorTransform tensor => Tensor(
                input.Name,
                input.Source?.Datatype ?? "FP32",
                [-1, .. tensor.MaxShape.Select(_ => -1L)]
            ),
            VectorTransform vector => Tensor(input.Name, "FP32", -1, vector.Length),
            _ => throw new NotSupportedException(
                $"{input.Transform.GetType().Name} is not supported in a model signature."
            ),
        };

    private static IEnumerable<TensorSignature> Outputs(HeadPlan head, int width) =>
        head.Type switch
        {
            FeatureType.Category =>
            [
                Tensor(head.Name, head.IntegerClasses ? "INT64" : "BYTES", -1),
                Tensor(ProbabilitiesOutput(head), "FP32", -1, head.Classes.Count),
            ],
            FeatureType.Binary =>
            [
                Tensor(head.Name, "BOOL", -1),
                Tensor(ProbabilityOutput(head), "FP32", -1),
            ],
            FeatureType.Number =>
            [
                Tensor(
                    head.Name,
                    head.TargetOffset is null ? "FP32" : "FP64",
                    [-1, .. head.Shape.Select(length => (long)length)]
                ),
            ],
            FeatureType.Representation => [Tensor(head.Name, "FP32", -1, width)],
            _ => throw new NotSupportedException(
                $"An output of type {head.Type} is not supported in a model signature."
            ),
        };

    private static TensorSignature Tensor(
        string name,
        string datatype,
        params IReadOnlyList<long> shape
    ) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = shape,
        };
}
