using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Client;

/// <summary>Reads the transport's own responses without reflection, so that it works in trimmed apps.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(ApiError))]
[JsonSerializable(typeof(GatewayEndpoint[]))]
internal sealed partial class TransportJson : JsonSerializerContext;
