using System.Text.Json;
using OrleansMl.Core.OnnxFiles;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Stores a network's plan in its ONNX metadata, so that the file and weights suffice for further training without the original dataset.</summary>
public static class PlanFile
{
    /// <summary>The ONNX metadata key.</summary>
    public const string Key = "orleansml.plan";

    public static string Write(ModelPlan plan) =>
        JsonSerializer.Serialize(plan, PlanJsonContext.Default.ModelPlan);

    /// <summary>Reads the plan from an ONNX file; null if it is absent or was written by a later release.</summary>
    /// <exception cref="InvalidDataException">The stream is not an ONNX file.</exception>
    public static ModelPlan? Find(Stream onnx)
    {
        if (OnnxMetadata.Find(onnx, Key) is not { } text)
            return null;
        try
        {
            return JsonSerializer.Deserialize(text, PlanJsonContext.Default.ModelPlan);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Writes the plan into an ONNX file that has none.</summary>
    public static void Add(Stream onnx, ModelPlan plan) => OnnxMetadata.Add(onnx, Key, Write(plan));
}
