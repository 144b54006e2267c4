using System.Text.Json.Serialization;

namespace OrleansMl.Core.Training.Diagnostics;

/// <summary>The JSON of a stored history. It is source-generated, because reflection would slow down short runs.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(TrainingHistory))]
public sealed partial class HistoryJsonContext : JsonSerializerContext;
