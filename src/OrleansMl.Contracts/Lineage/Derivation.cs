using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Lineage;

/// <summary>
/// A lineage step: an operation that produced a resource from other resources. Resource names have forms such as <c>data/fashion@3</c>,
/// <c>model/fashion@7</c>, <c>file/SHA-256</c> and <c>work/ID</c>.
/// </summary>
public sealed record Derivation
{
    /// <summary>The resource that was produced.</summary>
    public required string Made { get; init; }

    /// <summary>
    /// The operation that produced the resource: <c>import</c>, <c>training</c>, <c>scoring</c>, <c>rounds</c> (federated learning),
    /// <c>pipeline</c>, or the kind of a background task.
    /// </summary>
    public required string Operation { get; init; }

    /// <summary>The SHA-256 hash of the operation's name, version, parameters and inputs. Identical derivations have the same hash.</summary>
    public required string Hash { get; init; }

    /// <summary>The input resources.</summary>
    public IReadOnlyList<string> Inputs { get; init; } = [];

    /// <summary>The run or job that performed the operation: <c>run/ID</c>, <c>job/ID</c> or <c>federated/NAME</c>.</summary>
    public string By { get; init; } = "";

    /// <summary>Human-readable details, such as file names.</summary>
    public string Text { get; init; } = "";

    /// <summary>When the resource was produced.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>The names and sizes of the imported files, if the operation is an import. Null if the files were not recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ImportedFile>? Sources { get; init; }

    /// <summary>When the resource was deleted; null if it exists. Once the resource is purged, the step is a stub with an empty hash.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? DeletedAt { get; init; }
}
