using System.Text.Json.Serialization;

namespace OrleansMl.Silo.Operations;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true
)]
[JsonSerializable(typeof(SiloRecord))]
internal sealed partial class SiloRecordJsonContext : JsonSerializerContext;
