using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansMl.Console.Home.Attention;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Console.Home;

/// <summary>What the overview shows to the viewers who may see the same projects and models.</summary>
internal sealed record OverviewReading(
    [property: JsonIgnore] ClusterStatus Status,
    IReadOnlyList<Concern> Concerns,
    IReadOnlyList<ModelRow> Models,
    Workload Workload,
    IReadOnlyList<SiloRow> Silos,
    IReadOnlyList<ProjectRow> Projects,
    IReadOnlyList<TrainingRunSummary> Runs
)
{
    /// <summary>Whether the viewer still needs the first steps.</summary>
    public bool IsNew => Status.Models == 0;

    /// <summary>The content as text, to recognize an unchanged reading. It leaves out the silos' load, which never stands still.</summary>
    [JsonIgnore]
    public string Fingerprint => field ??= JsonSerializer.Serialize(this, ContractsJson.Options);
}
