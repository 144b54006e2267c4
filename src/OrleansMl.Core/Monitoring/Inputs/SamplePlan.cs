using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Incidents;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>The inputs of a version that are checked for incidents, and the dataset that shows their history.</summary>
/// <param name="Dataset">Null if the history is learned from requests.</param>
/// <param name="Signature">The version's signature, with packed inputs as they are.</param>
/// <param name="Inputs">One or more inputs.</param>
public sealed record SamplePlan(
    DatasetManifest? Dataset,
    ModelSignature Signature,
    IReadOnlyList<SampledInput> Inputs
)
{
    // A window's sample travels in grain messages.
    private const int MaxValues = 32_768;

    /// <summary>The most rows that the sample of a window holds.</summary>
    public int MaxRows => Math.Clamp(MaxValues / Inputs.Count, 128, 1_024);

    /// <summary>Is equal for plans whose rows mean the same.</summary>
    public string Layout =>
        string.Join(
            '\n',
            Inputs.Select(input =>
                $"{input.Tensor.Name} {input.Column.Kind} {input.Sampled.IsOpaque}"
            )
        );

    /// <summary>Whether a sampled row is all that the model needs.</summary>
    internal bool CoversAllInputs =>
        PackedInputs.Expand(Signature).Inputs.Count(input => !input.Optional) == Inputs.Count;

    /// <summary>Returns the feature view that supplies all of a fault's inputs, or null.</summary>
    public string? ViewOf(Incident fault) =>
        fault.Columns.Select(column => Inputs[column].Tensor.Feature?.View).Distinct().ToList()
            is [var only]
            ? only
            : null;

    /// <summary>Returns null if no input has a history.</summary>
    /// <param name="expanded">The signature with a tensor for each packed column.</param>
    internal static SamplePlan? Of(
        ModelSignature signature,
        ModelSignature expanded,
        IReadOnlyList<FeatureProfile> features,
        ReferenceColumns columns,
        DatasetManifest? reference
    )
    {
        if (
            reference is not { Shards.Count: > 0 }
            || !TaskRegistry.Of(signature).Supports(TaskCapability.RowSamples)
        )
            return null;

        var tensors = expanded
            .Inputs.DistinctBy(input => input.Name)
            .ToDictionary(input => input.Name);
        List<SampledInput> inputs =
        [
            .. features
                .Where(feature => !feature.IsOutput && tensors.ContainsKey(feature.Name))
                .Select(feature =>
                    columns.Find(feature.Name) is { } found
                        ? SampledInput.Of(feature, tensors[feature.Name], found.Column)
                        : null
                )
                .OfType<SampledInput>()
                .DistinctBy(input => input.Column.Name),
        ];
        return inputs.Count == 0 ? null : new(reference, signature, inputs);
    }
}
