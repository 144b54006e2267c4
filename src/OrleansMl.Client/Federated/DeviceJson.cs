using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Federated;

/// <summary>
/// The device protocol's JSON without reflection, for trimmed apps. Generated code ignores the initializers of init-only properties, so an
/// absent field reads as zero or null.
/// </summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    GenerationMode = JsonSourceGenerationMode.Metadata,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    UseStringEnumConverter = true
)]
[JsonSerializable(typeof(DeviceRegistration))]
[JsonSerializable(typeof(DeviceRegistered))]
[JsonSerializable(typeof(DeviceForgotten))]
[JsonSerializable(typeof(CheckInRequest))]
[JsonSerializable(typeof(CheckInResponse))]
[JsonSerializable(typeof(UpdateResponse))]
[JsonSerializable(typeof(CurrentModel))]
[JsonSerializable(typeof(AliasedModel))]
[JsonSerializable(typeof(DeviceManifest))]
[JsonSerializable(typeof(PendingUpdate))]
internal sealed partial class DeviceJson : JsonSerializerContext;
