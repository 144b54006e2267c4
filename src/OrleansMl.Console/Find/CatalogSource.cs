using System.Text.Json;
using OrleansMl.Console.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Find;

/// <summary>A kind of resource that the search finds in the catalog.</summary>
/// <param name="CatalogKind">Its kind in the catalog.</param>
/// <param name="Resource">Its kind for projects and shares.</param>
/// <param name="Noun">What the results call it.</param>
/// <param name="List">The route below which each has its page, which is usually also their list.</param>
internal sealed record CatalogSource(
    string CatalogKind,
    ResourceKind Resource,
    string Noun,
    string List
)
{
    /// <summary>All sources. Among equally close names, an earlier source's come first.</summary>
    public static IReadOnlyList<CatalogSource> All { get; } =
    [
        new(CatalogKinds.Model, ResourceKind.Model, "model", "models"),
        new(CatalogKinds.Dataset, ResourceKind.Dataset, "dataset", "datasets"),
        new(CatalogKinds.FeatureView, ResourceKind.FeatureView, "feature view", "features"),
        new(CatalogKinds.Labeling, ResourceKind.Labeling, "labeling", "labelings"),
        new(CatalogKinds.Flow, ResourceKind.Flow, "flow", "flows"),
        new(CatalogKinds.BatchSchedule, ResourceKind.Schedule, "schedule", "schedules"),
        new(CatalogKinds.FederatedJob, ResourceKind.FederatedJob, "federated job", "federated"),
        new(CatalogKinds.TrainingRun, ResourceKind.Task, "run", "runs"),
        new(CatalogKinds.InferenceJob, ResourceKind.Task, "scoring job", "jobs"),
        new(CatalogKinds.Work, ResourceKind.Task, "task", "work"),
    ];

    /// <summary>The page that a viewer must be allowed to open. Scoring jobs have no list, and the same rule as runs.</summary>
    public string RequiredPage => CatalogKind == CatalogKinds.InferenceJob ? "runs" : List;

    /// <summary>Whether the name is in the summary, because the key is an ID.</summary>
    public bool IsNamedInSummary => CatalogKind is CatalogKinds.TrainingRun or CatalogKinds.Work;

    /// <summary>Returns a row as a result, with the model that a limited key must cover to see it; null if there is none.</summary>
    public (NameMatch Match, string? Model) Describe(
        CatalogEntry row,
        Caller viewer,
        WorkKinds kinds
    )
    {
        var match = new NameMatch(Noun, row.Key, $"{List}/{Uri.EscapeDataString(row.Key)}")
        {
            CreatedAt = row.CreatedAt,
        };
        switch (CatalogKind)
        {
            case CatalogKinds.Model when row.Status == CatalogKinds.PipelineStatus:
                var href = viewer.Models.All
                    ? $"pipelines/{Uri.EscapeDataString(row.Key)}"
                    : match.Href;
                return (match with { Kind = "pipeline", Href = href }, row.Key);
            case CatalogKinds.Model:
                return (match, row.Key);
            case CatalogKinds.InferenceJob:
                return (match, Parse<InferenceJobSummary>(row).Model.Name);
            case CatalogKinds.FederatedJob:
                return (match, Parse<FederatedJobSummary>(row).Model);
            case CatalogKinds.TrainingRun:
                var run = Parse<TrainingRunSummary>(row);
                return (match with { Name = run.Name, Detail = row.Key }, run.Model);
            case CatalogKinds.Work:
                var task = Parse<WorkSummary>(row);
                return (
                    match with
                    {
                        Name = kinds.Title(task.Kind, task.Subject),
                        Detail = row.Key,
                    },
                    null
                );
            default:
                return (match, null);
        }
    }

    private static T Parse<T>(CatalogEntry row) =>
        JsonSerializer.Deserialize<T>(row.Summary, ContractsJson.Options)!;
}
