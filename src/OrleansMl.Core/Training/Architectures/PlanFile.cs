using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using OrleansMl.Core.OnnxFiles;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Stores a network's plan in its ONNX metadata, so that the file and weights suffice for further training without the original dataset.</summary>
public static class PlanFile
{
    /// <summary>The ONNX metadata key.</summary>
    public const string Key = "orleansml.plan";

    /// <summary>The ONNX metadata key of an ensemble, which has a plan for each member.</summary>
    public const string MembersKey = "orleansml.members";

    public static string Write(IReadOnlyList<ModelPlan> members) =>
        JsonSerializer.Serialize([.. members], PlanJsonContext.Default.ModelPlanArray);

    public static string Write(ModelPlan plan) =>
        JsonSerializer.Serialize(plan, PlanJsonContext.Default.ModelPlan);

    public static ModelPlan Read(string json) =>
        JsonSerializer.Deserialize(json, PlanJsonContext.Default.ModelPlan)!;

    /// <summary>Reads the plan from an ONNX file; null if it is absent or was written by a later release.</summary>
    /// <exception cref="InvalidDataException">The stream is not an ONNX file.</exception>
    public static ModelPlan? Find(Stream onnx) =>
        Find(onnx, Key, PlanJsonContext.Default.ModelPlan);

    /// <summary>Reads the plan of a single model, or those of an ensemble's members; empty if the file has none that can be read.</summary>
    /// <exception cref="InvalidDataException">The stream is not an ONNX file.</exception>
    public static IReadOnlyList<ModelPlan> FindAll(Stream onnx) =>
        Find(onnx) is { } plan
            ? [plan]
            : Find(onnx, MembersKey, PlanJsonContext.Default.ModelPlanArray) ?? [];

    private static T? Find<T>(Stream onnx, string key, JsonTypeInfo<T> type)
        where T : class
    {
        if (OnnxMetadata.Find(onnx, key) is not { } text)
            return null;
        try
        {
            return JsonSerializer.Deserialize(text, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Writes the plan into an ONNX file that has none.</summary>
    public static void Add(Stream onnx, ModelPlan plan) => OnnxMetadata.Add(onnx, Key, Write(plan));
}
