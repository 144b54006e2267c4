using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Extensibility;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Work.Custom;

internal sealed class TaskContext(
    WorkContext<object, object> work,
    IProjects projects,
    CancellationToken cancellationToken
) : ITaskContext
{
    private const int MaxJsonLength = 2 << 20;
    private const int MaxFileNameLength = 255;

    // Without fields, a tuple would be saved as an empty object.
    private static readonly JsonSerializerOptions Json = new(ContractsJson.Options)
    {
        IncludeFields = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.Never,
    };

    private string? _checkpoint = work.Start.Checkpoint;
    private WorkProgress _progress = new() { Done = 0 };

    public string TaskId => work.Id;

    public int Attempt => work.Attempt;

    public static string Serialize<T>(T value, string role)
    {
        var json = JsonSerializer.Serialize(value, Json);
        return json.Length <= MaxJsonLength
            ? json
            : throw new InvalidInputException(
                $"Expected a {role} of at most {MaxJsonLength} characters as JSON, got {json.Length}. Store large content with {nameof(SaveFileAsync)}."
            );
    }

    public T? GetCheckpoint<T>() =>
        _checkpoint is null ? default : JsonSerializer.Deserialize<T>(_checkpoint, Json);

    public async Task SaveCheckpointAsync<T>(T checkpoint)
        where T : notnull
    {
        cancellationToken.ThrowIfCancellationRequested();
        var json = Serialize(checkpoint, "checkpoint");
        await work.Link.ReportAsync(_progress, json, cancellationToken);
        _checkpoint = json;
    }

    public Task ReportProgressAsync(long done, long? total = null, string unit = "")
    {
        _progress = new WorkProgress
        {
            Done = done,
            Total = total,
            Unit = unit,
        };
        return work.ReportAsync(_progress);
    }

    public Task SaveFileAsync(string name, Stream content)
    {
        if (
            name is null or { Length: 0 or > MaxFileNameLength } or "." or ".."
            || name.AsSpan().ContainsAny('/', '\\')
        )
            throw new InvalidInputException(
                $"Expected a file name of 1 to {MaxFileNameLength} characters without a folder, got '{name}'."
            );

        return work.StoreAsync(name, content);
    }

    public void RequireAccess(ResourceKind kind, string name, bool write = false) =>
        projects.Require(
            TaskId,
            [write ? ResourceUse.Change(kind, name) : ResourceUse.Read(kind, name)]
        );
}
