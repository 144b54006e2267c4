using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;

namespace OrleansMl.Core.Search.ModelTypes;

/// <summary>
/// Replaces <c>model_type: auto</c>. Trees are better on tables, but cannot add up the weak evidence of thousands of words as a linear
/// model does. The run stores the chosen type, so its attempts need not choose again.
/// </summary>
public static class AutoModelType
{
    /// <summary>Returns the configuration with the type that suits the rows. The same rows give the same type.</summary>
    /// <param name="read">Reads some columns of all rows. It is called only if there are both free text and other inputs.</param>
    public static TrainingConfig Resolve(
        TrainingConfig config,
        DatasetManifest dataset,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        ArgumentNullException.ThrowIfNull(config);
        var linear = With(config, ModelType.Network);

        // Any error is reported when the trees are planned.
        return
            config.Outputs
                is [
                    {
                        Type: FeatureType.Binary or FeatureType.Category or FeatureType.Number
                    } output,
                ]
            && TrainingPlanner.TryPlan(linear, dataset, out var plan, out _)
            && TextDominates(plan!.Model, output, dataset, read)
            ? linear
            : With(config, ModelType.Trees);
    }

    /// <summary>Returns whether <see cref="Resolve"/> can give this YAML for a configuration.</summary>
    public static bool CanResolveTo(TrainingConfig config, string yaml) =>
        config is { ChoosesModelType: true }
        && (
            With(config, ModelType.Trees).Source == yaml
            || With(config, ModelType.Network).Source == yaml
        );

    private static bool TextDominates(
        ModelPlan model,
        OutputFeatureConfig output,
        DatasetManifest dataset,
        Func<IReadOnlyList<string>, IEnumerable<DatasetBatch>> read
    )
    {
        var byIsText = model.Inputs.ToLookup(
            input => input.Transform is TextTransform,
            input => input.Column
        );
        string[] texts = [.. byIsText[true].Distinct()];
        string[] others = [.. byIsText[false].Except(texts)];
        if (texts.Length == 0 || others.Length == 0)
            return texts.Length > 0;

        var sample = new LabeledSample(dataset, output, texts, others, read);
        return TextProbe.PrefersLinear(
            sample.EncodeWithEvidence([.. texts, .. others]),
            sample.Encode(others),
            sample.Rows
        );
    }

    // The keys keep their places, so that errors name the lines that the user wrote.
    private static TrainingConfig With(TrainingConfig config, ModelType kind)
    {
        var limits = TrainingConfigLimits.Default;
        var root = DocumentReader.Read(config.Source, limits, new DocumentParseContext(limits))!;
        var type = new ScalarNode(1, 1, $"{kind}".ToLowerInvariant(), Quoted: false);
        return config with
        {
            ModelType = kind,
            ChoosesModelType = false,
            Source = DocumentWriter.Write(
                (MappingNode)DocumentWriter.Put(root, "model_type", type)
            ),
        };
    }
}
