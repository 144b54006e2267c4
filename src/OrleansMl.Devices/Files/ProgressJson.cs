using System.Text.Json.Serialization;

namespace OrleansMl.Devices.Files;

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals
)]
[JsonSerializable(typeof(TaskProgress))]
internal sealed partial class ProgressJson : JsonSerializerContext;
