using System.Text.Json.Serialization;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Code.Running;

/// <summary>Everything that a silo needs to run its workers of one attempt. It travels between silos as JSON.</summary>
internal sealed record CodeLaunch
{
    public required string Task { get; init; }

    public required int Attempt { get; init; }

    /// <summary>The attempt's slots; the index is the worker's rank. The slots of a silo are adjacent.</summary>
    public required IReadOnlyList<string> Slots { get; init; }

    public required string Token { get; init; }

    public required string Environment { get; init; }

    public string? Code { get; init; }

    public string? Source { get; init; }

    public required string Entry { get; init; }

    /// <summary>The command-line arguments of a script.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>The parameters as a JSON object.</summary>
    public required string Parameters { get; init; }

    /// <summary>Dataset versions by file name.</summary>
    public required IReadOnlyDictionary<string, string> Datasets { get; init; }

    public string? SplitColumn { get; init; }

    /// <summary>The files of the latest checkpoint.</summary>
    public required IReadOnlyList<WorkFile> Checkpoint { get; init; }

    public TimeSpan? Timeout { get; init; }

    public long? Memory { get; init; }

    /// <summary>The address of rank 0; null if the task does not set <c>workers</c>.</summary>
    public string? MasterAddress { get; init; }

    public int MasterPort { get; init; }

    /// <summary>Whether the environment has a restricted network on the silo of rank 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsNetworkRestricted { get; init; }

    /// <summary>Lists the attempt's silos, beginning with that of rank 0.</summary>
    public List<string> GetSilos() => [.. Slots.Select(Accelerators.SiloOf).Distinct()];

    /// <summary>Lists the ranks that run on a silo.</summary>
    public List<int> GetRanks(string silo) =>
        [
            .. Enumerable
                .Range(0, Slots.Count)
                .Where(rank => Accelerators.SiloOf(Slots[rank]) == silo),
        ];
}
