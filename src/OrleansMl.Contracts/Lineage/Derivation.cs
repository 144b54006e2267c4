using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Lineage;

/// <summary>How a thing came to be: an operation on other things. Things are named <c>data/fashion@3</c>, <c>model/fashion@7</c>, <c>file/SHA-256</c>, <c>work/ID</c>.</summary>
public sealed record Derivation
{
    /// <summary>What was made.</summary>
    public required string Made { get; init; }

    /// <summary>What made it: <c>import</c>, <c>training</c>, <c>scoring</c>, <c>rounds</c>, <c>pipeline</c>, or a kind of work.</summary>
    public required string Operation { get; init; }

    /// <summary>SHA-256 over the operation, its version, its parameters and what it was made of: the same again has the same.</summary>
    public required string Hash { get; init; }

    /// <summary>What it was made of.</summary>
    public IReadOnlyList<string> Inputs { get; init; } = [];

    /// <summary>Who did it: <c>run/ID</c>, <c>job/ID</c>, <c>federated/NAME</c>.</summary>
    public string By { get; init; } = "";

    /// <summary>More for people, such as the files' names.</summary>
    public string Text { get; init; } = "";

    /// <summary>When it was made.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>For an import: the names and sizes of its files; null when they were not recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ImportedFile>? Sources { get; init; }
}
