using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Tasks;
using static System.FormattableString;

namespace OrleansMl.Core.Monitoring.FirstTraffic;

/// <summary>Chooses the inputs that are checked for incidents if a version has no reference rows.</summary>
public static class TrafficPlans
{
    /// <summary>Returns the profile with a plan that learns from requests, unless it has one for reference rows.</summary>
    /// <param name="summary">The statistics that the profile was built from, or null.</param>
    public static VersionProfile AddTo(
        VersionProfile profile,
        ModelVersionSnapshot version,
        DatasetManifest? summary,
        WatchPolicy policy
    )
    {
        if (
            profile.Sampling is not null
            || !TaskRegistry.Of(version.Signature).Supports(TaskCapability.RowSamples)
        )
            return profile;

        var monitored = profile
            .Features.Where(feature => !feature.IsOutput)
            .DistinctBy(feature => feature.Name)
            .ToDictionary(feature => feature.Name);
        var columns = new ReferenceColumns(version, summary, policy);
        var named = version.Signature with
        {
            Inputs = [.. version.Signature.Inputs.Select(NameColumns)],
        };
        var matrices = named
            .Inputs.Where(input => input.Columns is not null && monitored.ContainsKey(input.Name))
            .SelectMany(input => input.Columns!, (input, column) => (column, input.Name))
            .DistinctBy(each => each.column)
            .ToDictionary();
        List<SampledInput> inputs =
        [
            .. PackedInputs
                .Expand(named)
                .Inputs.Where(tensor =>
                    monitored.ContainsKey(tensor.Name) || matrices.ContainsKey(tensor.Name)
                )
                .Select(tensor =>
                    SampledInput.OfTraffic(
                        tensor,
                        matrices.GetValueOrDefault(tensor.Name),
                        columns.Find(tensor.Name)
                    )
                )
                .OfType<SampledInput>()
                .DistinctBy(input => input.Column.Name)
                .Take(ProfileBuilder.MaxFeatures),
        ];
        return inputs.Count == 0 ? profile : profile with { Sampling = new(null, named, inputs) };
    }

    /// <summary>Names the columns of an imported model's matrix by their positions. Wider ones, and integers, are embeddings or tokens.</summary>
    private static TensorSignature NameColumns(TensorSignature input) =>
        ImportedColumns.IsUnassigned(input)
        && input
            is {
                Datatype: "FP32" or "FP64",
                Shape: [_, > 1 and <= ProfileBuilder.MaxFeatures and var width]
            }
            ? input with
            {
                Columns =
                [
                    .. Enumerable.Range(0, (int)width).Select(i => Invariant($"{input.Name}[{i}]")),
                ],
            }
            : input;
}
