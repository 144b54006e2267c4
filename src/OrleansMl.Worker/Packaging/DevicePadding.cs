using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Worker.Packaging;

/// <summary>Decides whether devices pad tensors. They run each shape separately instead, unless the loss needs whole batches.</summary>
internal static class DevicePadding
{
    /// <summary>Returns the manifest with its pad values and the format that its tensors need, and notes for the job.</summary>
    /// <param name="ignoresPadding">Tests the model.</param>
    public static (DeviceManifest Manifest, IReadOnlyList<string> Notes) Apply(
        DeviceManifest manifest,
        ModelPlan plan,
        Func<bool> ignoresPadding
    )
    {
        if (manifest.Targets.Any(target => target.Shape is not null))
            manifest = manifest with
            {
                Format = Math.Max(manifest.Format, DeviceManifest.OwnLossFormat),
            };

        var ragged = plan
            .Inputs.Where(input => input.Transform is TensorTransform { IsRagged: true })
            .DistinctBy(input => input.Column)
            .ToDictionary(
                input => input.Column,
                input => (TensorTransform)input.Transform,
                StringComparer.Ordinal
            );
        if (manifest.BatchLoss != true || ragged.Count == 0)
            return (manifest, []);

        var values = string.Join(
            ", ",
            ragged.Select(input => $"'{input.Key}' with {input.Value.PadValue}")
        );
        var isHarmless = ignoresPadding();
        if (!isHarmless && !ragged.Values.All(layout => layout.IsPadValueSet))
            return (
                manifest,
                [
                    $"Padding {values} changes an example's loss, so the examples of a batch must have equal shapes. To pad them, set a pad_value for each of these inputs in model.input_features.",
                ]
            );

        var inputs = manifest.Inputs.Select(input =>
            ragged.TryGetValue(input.Name, out var layout)
                ? input with
                {
                    PadValue = layout.PadValue,
                    Dimensions = layout.Dimensions,
                }
                : input
        );
        return (
            manifest with
            {
                Inputs = [.. inputs],
            },
            [
                $"Devices pad {values} to the longest example of each batch.{(isHarmless ? "" : " This changes an example's loss, and predictions are computed without padding.")}",
            ]
        );
    }
}
