using System.Text.Json;

namespace OrleansMl.DeviceDriver;

internal sealed record DriverRequest(
    string Command,
    string Device,
    string[]? Urls,
    string? Name,
    string? Folder,
    string? EnrolmentToken,
    Dictionary<string, string>? Labels,
    Dictionary<string, string>? Headers,
    string? BundledModel,
    string[]? Columns,
    long? MemoryBytes,
    string[]? Operators,
    JsonElement? Examples,
    JsonElement? HeldOutExamples,
    long? Allow,
    double? PauseSeconds,
    double? Seconds,
    int? Epochs,
    double? LearningRate,
    int? Batch
);
