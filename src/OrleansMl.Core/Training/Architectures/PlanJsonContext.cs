using System.Text.Json.Serialization;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Source-generated JSON of plans: no reflection at a worker's start. A scale may be infinite.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    UseStringEnumConverter = true
)]
[JsonSerializable(typeof(ModelPlan))]
[JsonSerializable(typeof(ModelPlan[]))]
internal sealed partial class PlanJsonContext : JsonSerializerContext;
