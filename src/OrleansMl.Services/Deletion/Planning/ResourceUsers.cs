using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Events;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Labeling;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Serving.Traffic;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>Finds the definitions and running jobs, in all projects, that refer to a resource.</summary>
internal sealed class ResourceUsers(
    IGrainFactory grains,
    IConsumerGroups groups,
    IStoredStates states,
    IProjects projects,
    Derivations derivations,
    FlowUsages flows,
    HeldVersions held,
    IEnumerable<WorkKind> kinds
)
{
    /// <param name="resource">The resource or version.</param>
    /// <param name="scan">The cache.</param>
    /// <param name="resolve">Returns the version that an alias or the empty reference leads to.</param>
    /// <param name="isOnlyVersion">Whether the version is the last one of its resource.</param>
    public async Task<IEnumerable<Dependent>> FindAsync(
        ResourceRef resource,
        ClusterScan scan,
        Func<string, int>? resolve = null,
        bool isOnlyVersion = false
    )
    {
        var version = resource.Version();
        List<Dependent> dependents = [];
        foreach (var usage in await ListAsync(resource, scan))
        {
            var isNamed = usage.TakesAnyVersion
                ? isOnlyVersion
                : !usage.IsWrite && NumberOf(usage.Reference) == version;
            if (
                version is null
                || isNamed
                || (await held.ListAsync(usage, scan)).Contains(version.Value)
            )
                dependents.Add(usage.User);
        }
        return dependents;

        int? NumberOf(string reference) =>
            int.TryParse(reference, CultureInfo.InvariantCulture, out var number)
                ? number
                : resolve?.Invoke(reference);
    }

    /// <summary>Lists the references to any version of a resource.</summary>
    public async Task<IEnumerable<ResourceUsage>> ListAsync(ResourceRef resource, ClusterScan scan)
    {
        var kind = ResourceRefs.AccessKinds[resource.Kind];
        var name = resource.Whole().Name;
        var usages = await scan.OnceAsync("usages", async () =>
            (await ListPipelinesAsync(scan).ToListAsync(scan.Token))
                .Concat(await ListOthersAsync(scan))
                .ToLookup(usage => usage.Name)
        );

        return from usage in usages[name]
            where
                (usage.Kind ?? kind) == kind
                && projects.MayRead(usage.User.Resource!.ProjectIn(projects), kind, name)
            where kind != ResourceKind.Topic || usage.Reference.Length == 0
            select usage;
    }

    /// <summary>Lists the versions that a model's traffic policy sends requests to.</summary>
    public Task<List<int>> ListRoutedAsync(ModelSnapshot model, ClusterScan scan) =>
        scan.OnceAsync<List<int>>($"routed {model.Name}", async () =>
        {
            var serving = await grains
                .GetGrain<IModelServingGrain>(model.Name)
                .GetAsync(scan.Token);
            if (serving.Policy.Traffic is null)
                return [];

            var routing = await grains
                .GetGrain<IModelTrafficGrain>(model.Name)
                .GetRoutingAsync(scan.Token);
            return TrafficPlan.Create(model, routing) is { } plan
                ? [.. plan.Versions, plan.Shadow ?? 0]
                : [];
        });

    /// <summary>Lists the models whose drift monitoring has a dataset version as its reference.</summary>
    public async Task<IEnumerable<string>> ListMonitoringAsync(
        ResourceRef version,
        ClusterScan scan
    )
    {
        // Calling the grains instead would activate one for every model.
        var policies = await scan.OnceAsync("policies", () =>
            states.ListAsync<StoredPolicy>("model-serving", scan.Token)
        );
        var monitoring = policies
            .Where(model => $"{model.State.Policy.Watch?.Reference}" == version.Name)
            .Select(model => model.Key)
            .ToHashSet();
        if (monitoring.Count == 0)
            return [];

        // A model in the trash keeps its policy.
        return (await scan.ReadAsync<ModelSummary>(CatalogKinds.Model))
            .Select(model => model.Name)
            .Where(monitoring.Contains);
    }

    /// <summary>Checks whether a model version gets requests, is pinned, or is named by a definition or a running job.</summary>
    public async Task<bool> IsActiveAsync(ResourceRef version, ClusterScan scan)
    {
        var whole = version.Whole();
        var model = await scan.OnceAsync(whole.Name, () =>
            grains.GetGrain<IModelGrain>(whole.Name).GetAsync(scan.Token)
        );
        if (version.Version() is not { } number || model?.HasVersion(number) != true)
            return false;

        return model
                .Aliases.Values.Append(model.LatestVersion)
                .Concat(await ListRoutedAsync(model, scan))
                .Contains(number)
            || (await scan.ReadAsync<RetentionSetting>(CatalogKinds.Pin)).Any(pin =>
                pin.Resource == version || pin.Resource == whole
            )
            || (await ListOthersAsync(scan)).Exists(usage =>
                usage.Target == version.Name && usage.Kind is null or ResourceKind.Model
            );
    }

    private Task<List<ResourceUsage>> ListOthersAsync(ClusterScan scan) =>
        scan.OnceAsync("others", () =>
            ListViewsAsync(scan)
                .Concat(ListAutomationAsync(scan))
                .Concat(ListDocumentsAsync(scan))
                .Concat(ListJobsAsync(scan))
                .Concat(ListTasksAsync(scan))
                .ToListAsync(scan.Token)
                .AsTask()
        );

    // Only a pipeline's active versions block a deletion, but retention must not break any, even in the trash.
    private async IAsyncEnumerable<ResourceUsage> ListPipelinesAsync(ClusterScan scan)
    {
        var versions = await derivations
            .ListDerivationsAsync("model/", "pipeline", scan.Token)
            .Where(step => !LineageStubs.IsPurged(step))
            .Select(step => step.Made["model/".Length..])
            .ToListAsync(scan.Token);

        // The catalog also has the versions whose lineage is not indexed yet.
        foreach (
            var pipeline in (await scan.ReadAsync<ModelSummary>(CatalogKinds.Model)).Where(model =>
                model.IsPipeline
            )
        )
            versions.AddRange(
                (
                    await scan.ReadAsync<ModelVersionSummary>(
                        CatalogKinds.ModelVersion,
                        $"{pipeline.Name}@"
                    )
                ).Select(version => $"{version.Id}")
            );

        foreach (var id in versions.Distinct())
        {
            if (
                await grains.GetGrain<IModelVersionGrain>(id).GetAsync(scan.Token)
                    is not { Pipeline: { } text } record
                || !PipelineDocument.TryParse(text, out var document, out _)
            )
                continue;

            var version = new ResourceRef(DeletionKinds.Model, id);
            var user = new Dependent(
                $"pipeline '{id}'",
                version,
                await IsActiveAsync(version, scan)
            )
            {
                Retains = true,
            };
            foreach (var model in document.Models)
                yield return new(user, ResourceKind.Model, $"{model}")
                {
                    Definition = user.IsBlocking ? record : null,
                };
        }
    }

    // A view keeps an older version only if something was derived from it, so all its versions count.
    private async IAsyncEnumerable<ResourceUsage> ListViewsAsync(ClusterScan scan)
    {
        foreach (var summary in await scan.ReadAsync<FeatureViewSummary>(CatalogKinds.FeatureView))
        {
            var grain = grains.GetGrain<IFeatureViewGrain>(summary.Name);
            foreach (var number in (await grain.GetAsync(null, scan.Token))?.Versions ?? [])
            {
                if (
                    (await grain.GetAsync(number, scan.Token))?.Source.Split(' ')
                    is not [var type, var source]
                )
                    continue;

                var user = new Dependent(
                    $"feature view '{summary.Name}@{number}'",
                    new(DeletionKinds.FeatureView, summary.Name)
                );
                ResourceUsage usage = type switch
                {
                    "model" => new(user, ResourceKind.Model, source),
                    "view" => new(user, ResourceKind.FeatureView, source),
                    "topic" => new(user, ResourceKind.Topic, source),
                    _ => Following(user, ResourceKind.Dataset, source),
                };
                yield return usage with
                {
                    Definition = summary,
                };
            }
        }
    }

    private async IAsyncEnumerable<ResourceUsage> ListAutomationAsync(ClusterScan scan)
    {
        foreach (
            var schedule in await scan.ReadAsync<BatchScheduleSummary>(CatalogKinds.BatchSchedule)
        )
        {
            var user = UserOf(DeletionKinds.Schedule, schedule.Name);
            var batch = schedule.Batch;
            yield return new(user, ResourceKind.Model, $"{batch.Model}@{batch.Reference}")
            {
                Definition = schedule,
            };
            yield return Following(
                user,
                ResourceKind.Dataset,
                $"{batch.Dataset}@{batch.DatasetVersion}"
            ) with
            {
                Definition = schedule,
            };
            if (batch.Dataset is { } dataset)
                yield return ResourceUsage.Needing(
                    user,
                    ResourceUse.Read(ResourceKind.Dataset, dataset)
                );
        }

        foreach (var group in await groups.ListAsync(topic: null, scan.Token))
        {
            if (group.Subscription is { } subscription)
                yield return new(
                    new(
                        $"subscription '{group.Group}' of topic '{group.Topic}'",
                        new(DeletionKinds.Topic, group.Topic)
                    ),
                    ResourceKind.Model,
                    $"{subscription.Model}@{subscription.Version}"
                )
                {
                    Definition = group,
                };
            if (group.Learner is { Model: not null } learner)
                yield return new(
                    new(
                        $"learner '{group.Group}' of topic '{group.Topic}'",
                        new(DeletionKinds.Topic, group.Topic)
                    ),
                    ResourceKind.Model,
                    $"{learner.Model}@{learner.Version}"
                )
                {
                    Definition = group,
                };
        }
    }

    private async IAsyncEnumerable<ResourceUsage> ListDocumentsAsync(ClusterScan scan)
    {
        foreach (var labeling in await scan.ReadAsync<LabelingSummary>(CatalogKinds.Labeling))
        {
            if (
                await grains.GetGrain<ILabelingGrain>(labeling.Name).GetAsync(null, scan.Token)
                is not { } saved
            )
                continue;

            var user = UserOf(DeletionKinds.Labeling, labeling.Name);
            foreach (var name in ResourceUsage.FindNames(saved.Document))
                yield return Following(user, kind: null, name);
            if (!LabelingDocument.TryParse(saved.Document, out var document, out _))
                continue;

            foreach (var use in document.GetUses(labeling.Name).Where(use => !use.IsWrite))
                yield return ResourceUsage.Needing(user, use);
        }

        foreach (var flow in await scan.ReadAsync<FlowSummary>(CatalogKinds.Flow))
        {
            if (await grains.GetGrain<IFlowGrain>(flow.Name).GetAsync(scan.Token) is not { } saved)
                continue;

            var user = UserOf(DeletionKinds.Flow, flow.Name);
            foreach (var name in ResourceUsage.FindNames(saved.Document))
                yield return Following(user, kind: null, name);
            foreach (
                var usage in await flows.FindAsync(
                    user,
                    saved.Document,
                    parameters: null,
                    scan.Token
                )
            )
                yield return usage with
                {
                    Definition = usage.IsWrite ? null : flow,
                };
        }
    }

    // The datasets of these jobs are protected by holds.
    private async IAsyncEnumerable<ResourceUsage> ListJobsAsync(ClusterScan scan)
    {
        foreach (
            var job in await scan.ReadActiveAsync<InferenceJobSummary>(CatalogKinds.InferenceJob)
        )
            yield return new(UserOf(DeletionKinds.Job, job.Id), ResourceKind.Model, $"{job.Model}");

        foreach (
            var run in await scan.ReadActiveAsync<TrainingRunSummary>(CatalogKinds.TrainingRun)
        )
        {
            var user = UserOf(DeletionKinds.Run, run.Id.Value);
            var snapshot = await grains
                .GetGrain<ITrainingRunGrain>(run.Id.Value)
                .GetAsync(scan.Token);
            yield return new(user, ResourceKind.Model, run.Model)
            {
                IsWrite = true,
                Definition = snapshot,
            };

            var spec = snapshot?.Spec;
            if (spec?.Start is { } start)
                yield return new(user, ResourceKind.Model, $"{start.Version}");
            if (spec?.Topic is { } topic)
                yield return new(user, ResourceKind.Topic, topic);
            foreach (var encoder in spec?.Encoders ?? [])
                yield return new(user, ResourceKind.Model, $"{encoder.Version}");
            foreach (
                var view in (spec?.Data?.Inputs ?? [])
                    .Select(input => input.Feature?.View)
                    .OfType<string>()
            )
                yield return new(user, ResourceKind.FeatureView, view);
        }

        foreach (
            var job in await scan.ReadActiveAsync<FederatedJobSummary>(CatalogKinds.FederatedJob)
        )
        {
            var user = UserOf(DeletionKinds.FederatedJob, job.Name);
            yield return new(user, ResourceKind.Model, job.Model)
            {
                IsWrite = true,
                Definition = job,
            };

            var current = await grains.GetGrain<IFederatedJobGrain>(job.Name).GetAsync(scan.Token);
            foreach (
                var version in new[]
                {
                    current?.Spec.Model.Start,
                    current?.Version,
                }.OfType<ModelVersionId>()
            )
                yield return new(user, ResourceKind.Model, $"{version}");
        }
    }

    private async IAsyncEnumerable<ResourceUsage> ListTasksAsync(ClusterScan scan)
    {
        foreach (var summary in await scan.ReadActiveAsync<WorkSummary>(CatalogKinds.Work))
        {
            if (
                kinds.FirstOrDefault(each => each.Name == summary.Kind)
                    is not { Traits.ProtectsResources: true } kind
                || await grains.GetGrain<IWorkGrain>(summary.Id).GetAsync(scan.Token)
                    is not { EndedAt: null } task
            )
                continue;

            var user = UserOf(DeletionKinds.Task, task.Id);
            foreach (var use in kind.GetUses(task.Spec.Document, []))
                yield return new(user, use.Kind, use.Name) { IsWrite = use.IsWrite };

            // A flow's run continues with the definition that it started with.
            if (summary.Kind == FlowRunDocument.Kind)
            {
                var run = JsonSerializer.Deserialize<FlowRunDocument>(
                    task.Spec.Document,
                    ContractsJson.Options
                )!;
                foreach (
                    var usage in await flows.FindAsync(
                        user,
                        run.Text,
                        run.Ask?.Parameters,
                        scan.Token
                    )
                )
                    yield return usage;
            }

            // The checkpoint has the versions that the task resolved or produced.
            foreach (
                var name in ResourceUsage
                    .FindNames($"{task.Subject} {task.Spec.Document} {task.Checkpoint}")
                    .Where(name => name.Contains('@'))
            )
            {
                yield return new(user, ResourceKind.Model, name);
                yield return new(user, ResourceKind.Dataset, name);
            }
        }
    }

    /// <summary>Returns a usage that blocks only if it names a version. Otherwise the user follows the newest version.</summary>
    private static ResourceUsage Following(Dependent user, ResourceKind? kind, string target) =>
        new(
            user with
            {
                IsBlocking = target.Split('@') is [_, [>= '0' and <= '9', ..]],
            },
            kind,
            target
        );

    private static Dependent UserOf(string kind, string name) => new(new ResourceRef(kind, name));

    private sealed record StoredPolicy(ServingPolicy Policy);
}
