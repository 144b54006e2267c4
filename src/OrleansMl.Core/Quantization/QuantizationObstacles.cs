using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training;

namespace OrleansMl.Core.Quantization;

/// <summary>Recognizes, without reading its graph, a version that has no FP32 weights to quantize or to train on devices.</summary>
public static class QuantizationObstacles
{
    /// <summary>Returns the reason why a version cannot be quantized, or null.</summary>
    public static string? Find(ModelVersionSnapshot version)
    {
        ArgumentNullException.ThrowIfNull(version);

        if (version.Pipeline is not null)
            return $"{version.Id} is a pipeline and has no weights. Quantize its models instead.";

        if (version.Lineage.QuantizedFrom is { } source)
            return $"{version.Id} is already the INT8 version of {source}.";

        return
            TrainedVersion.Of(version).Family is { Traits.HasGradients: false }
            && version.Lineage.Encoders is null or []
            ? $"{version.Id} consists of boosted trees, which have no weights to quantize."
            : null;
    }
}
