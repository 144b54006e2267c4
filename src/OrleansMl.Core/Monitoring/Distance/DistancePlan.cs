using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Monitoring.Descriptors;
using OrleansMl.Core.Tensors;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.Distance;

/// <summary>Describes the detector of out-of-distribution rows for a version. Each silo fits the same detector from it.</summary>
/// <param name="Dataset">The reference dataset.</param>
/// <param name="Split">The split that rows are compared with.</param>
/// <param name="Inputs">One or more inputs.</param>
/// <param name="FalsePositiveRate">The fraction of held-out rows beyond the threshold.</param>
public sealed record DistancePlan(
    DatasetManifest Dataset,
    string Split,
    IReadOnlyList<DistanceInput> Inputs,
    double FalsePositiveRate
)
{
    /// <summary>The start of every message about a version that has no detector.</summary>
    public const string Unavailable =
        "Out-of-distribution rows are not detected, so alerts on outOfDistributionShare cannot fire";

    /// <summary>The <see cref="BundledReference"/> that holds the sample; null if it is drawn from the dataset.</summary>
    public ArtifactId? Bundled { get; init; }

    /// <summary>Equal for plans that can be fitted on the same rows.</summary>
    public string SampleKey => (this with { FalsePositiveRate = 0 }).Key;

    /// <summary>Equal for plans that give the same detector.</summary>
    public string Key =>
        Invariant(
            $"{Dataset.Id}|{Dataset.CreatedAt:O}|{Split}|{FalsePositiveRate:R}|{string.Join('|', Inputs.Select(input => $"{input.Signature.Name}={input.Signature.Column}"))}"
        );

    /// <summary>Returns the plan, or null if the policy wants none or nothing can be compared. Adds what is left out to the problems.</summary>
    internal static DistancePlan? Of(
        ModelSignature signature,
        IReadOnlyList<FeatureProfile> features,
        ReferenceColumns columns,
        DatasetManifest? reference,
        WatchPolicy policy,
        List<string> problems
    )
    {
        if (policy.OutOfDistribution is not { } wanted)
            return null;
        if (reference is null || !columns.Known)
        {
            problems.Add(
                $"{Unavailable}: this model version has no reference rows to compare requests with."
            );
            return null;
        }

        List<DistanceInput> inputs = [];
        List<string> leftOut = [];
        foreach (var (input, feature) in signature.Inputs.Zip(features))
        {
            if (DescriptorPlan.Covers(input))
                problems.Add(
                    $"Out-of-distribution detection ignores '{input.Name}', because it does not support image files or free text."
                );
            else if (columns.Find(input.Name) is { } found && IsComparable(input, found.Column))
                inputs.Add(new(input with { Column = found.Column.Name }, feature.IsCategory));
            else
                leftOut.Add(input.Name);
        }

        if (inputs.Count == 0)
        {
            problems.Add(
                $"{Unavailable}: no input can be compared with a column of {reference.Id}."
            );
            return null;
        }
        if (leftOut.Count > 0)
            problems.Add(
                $"Out-of-distribution detection ignores dates, tensors, optional inputs and inputs that the reference dataset lacks. Ignored inputs: {ImportedColumns.Quote(leftOut)}."
            );
        return new DistancePlan(reference, policy.ReferenceSplit, inputs, wanted.FalsePositiveRate);
    }

    // Live dates are always later than those of the reference.
    private static bool IsComparable(TensorSignature input, DatasetColumn column) =>
        !input.Optional
        && column.Kind is not (ColumnKind.Date or ColumnKind.Tensor)
        && (input.Datatype != TensorDatatypes.Bytes || column.Shape.Count == 0);
}
