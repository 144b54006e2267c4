using OrleansMl.Contracts;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Trust;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Mlflow.Registry;

/// <summary>Finds the pipelines, feature views and schedules that use a version, in all projects.</summary>
/// <param name="call">The request.</param>
/// <param name="model">The model.</param>
/// <param name="version">The version; null stands for any version.</param>
internal sealed class VersionDependents(MlflowCall call, ModelSnapshot model, int? version)
{
    private const int MaxListed = 10;
    private const string ModelSource = "model ";

    private readonly List<string> _found = [];

    /// <exception cref="ConflictException">Something uses the version.</exception>
    public async Task RequireNoneAsync()
    {
        foreach (var each in await ListAsync<ModelSummary>(CatalogKinds.Model))
        {
            if (each.IsPipeline)
                await CheckPipelineAsync(each);
        }
        foreach (var view in await ListAsync<FeatureViewSummary>(CatalogKinds.FeatureView))
            await CheckViewAsync(view.Name);
        foreach (var schedule in await ListAsync<BatchScheduleSummary>(CatalogKinds.BatchSchedule))
        {
            if (IsAffected(new(schedule.Batch.Model, schedule.Batch.Reference)))
                Add("schedule", ResourceKind.Schedule, schedule.Name, schedule.Name);
        }

        var users = _found.Distinct().ToList();
        if (users.Count > 0)
            throw new ConflictException(
                $"{model.Name}{(version is null ? "" : $"@{version}")} cannot be deleted because it is used by {string.Join(", ", users.Take(MaxListed))}{(users.Count > MaxListed ? $" and {users.Count - MaxListed} more" : "")}. Change {(users.Count == 1 ? "that resource" : "those resources")} to use another {(version is null ? "model" : "version")} first."
            );
    }

    // Pipelines keep all their versions, so only the newest and those that an alias or a traffic policy names count.
    private async Task CheckPipelineAsync(ModelSummary pipeline)
    {
        var route = await call.Service<ModelRoutes>().GetAsync(pipeline.Name, call.Aborted);
        var grain = call.Context.Grain<IModelGrain>(pipeline.Name);
        var active = pipeline.Aliases.Values.Append(pipeline.LatestVersion);
        foreach (var number in active.Union(route.Traffic?.Versions ?? []))
        {
            if (
                await grain.GetVersionAsync(number, call.Aborted) is { Pipeline: { } text } saved
                && PipelineDocument.TryParse(text, out var document, out _)
                && document.Models.Any(IsAffected)
            )
                Add("pipeline", ResourceKind.Model, pipeline.Name, $"{saved.Id}");
        }
    }

    // A view keeps an older version only if something was derived from it, so all its versions count.
    private async Task CheckViewAsync(string name)
    {
        var grain = call.Context.Grain<IFeatureViewGrain>(name);
        foreach (var number in (await grain.GetAsync(null, call.Aborted))?.Versions ?? [])
        {
            if (
                await grain.GetAsync(number, call.Aborted) is { Of: { } source } view
                && view.Source.StartsWith(ModelSource, StringComparison.Ordinal)
                && ModelStepReference.Parse(source) is { } reference
                && IsAffected(reference)
            )
                Add("feature view", ResourceKind.FeatureView, name, $"{name}@{number}");
        }
    }

    private bool IsAffected(ModelStepReference use)
    {
        if (use.Model != model.Name)
            return false;

        try
        {
            return version is null || ModelRoutes.NumberOf(model, use.Reference) == version;
        }
        catch (NotFoundException)
        {
            // An alias that was removed leads to no version.
            return false;
        }
    }

    private void Add(string noun, ResourceKind kind, string name, string id) =>
        _found.Add(
            Caller.May(call.Context, Permission.Read, kind, name)
                ? $"{noun} '{id}'"
                : $"a {noun} of project '{call.Service<IProjects>().OwnerOf(name)}'"
        );

    private Task<List<T>> ListAsync<T>(string kind) =>
        new RegistryReader(call).ReadCatalogAsync<T>(kind, prefix: null, visible: null);
}
