using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;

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
            version.Lineage.Config is { } text
            && TrainingConfigParser.TryParse(text, out var config, out _)
            && config is { ModelType: ModelType.Trees }
            && version.Lineage.Encoders is null or []
            ? $"{version.Id} consists of boosted trees, which have no weights to quantize."
            : null;
    }
}
