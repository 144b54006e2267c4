using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Tracking.Mirroring;

namespace OrleansMl.Gateway.Experiments;

/// <summary>
/// Maps the names and IDs of a request to projects, and checks the route's permission there. MLflow scripts know nothing of projects,
/// so names are relative to the caller's <see cref="Home"/> project. What the caller may not read is reported as missing.
/// </summary>
internal sealed class TrackingScope(HttpContext context)
{
    private const string DefaultExperimentId = "0";

    private long? _defaultId;

    public ITrackingStore Store =>
        field ??= context.RequestServices.GetRequiredService<ITrackingStore>();

    /// <summary>The only project in which the caller may write, or else the only one it may read; otherwise the default project.</summary>
    public string Home => field ??= FindHome();

    /// <summary>The projects that the caller may read; null for all.</summary>
    public IReadOnlyCollection<string>? ReadableProjects =>
        Grant.HasEverywhere(Permission.Read) ? null : [.. Grant.ProjectsWith(Permission.Read)];

    private IProjects Projects => context.RequestServices.GetRequiredService<IProjects>();

    private AccessGrant Grant => Caller.Of(context).Grant;

    private CancellationToken Aborted => context.RequestAborted;

    /// <summary>Returns the project that a name belongs to: the one of its prefix, or else the home project.</summary>
    public string ProjectOf(string name) => Projects.OwnerOf(FullName(name));

    /// <summary>Adds the home project's prefix to the name of an experiment or model, unless it has a project's prefix.</summary>
    public string FullName(string name) =>
        Projects.OwnerOf(name) == ProjectSnapshot.DefaultName ? Projects.Qualify(Home, name) : name;

    /// <summary>Reverses <see cref="FullName"/> for a response.</summary>
    public string DisplayName(string fullName)
    {
        if (Home == ProjectSnapshot.DefaultName || Projects.OwnerOf(fullName) != Home)
            return fullName;

        var name = fullName[(Home.Length + 1)..];
        return FullName(name) == fullName ? name : fullName;
    }

    /// <summary>Returns an experiment's ID for a response: the home project's default experiment is <c>0</c>.</summary>
    public async ValueTask<string> DisplayIdAsync(long experimentId) =>
        experimentId == await DefaultIdAsync()
            ? DefaultExperimentId
            : experimentId.ToString(CultureInfo.InvariantCulture);

    /// <summary>Returns the stored ID of the experiment that a request names. Does not check access.</summary>
    public async ValueTask<long> ParseIdAsync(string? id)
    {
        if (id is null or "" or DefaultExperimentId)
            return await DefaultIdAsync();

        return long.TryParse(
            id,
            NumberStyles.AllowLeadingSign,
            CultureInfo.InvariantCulture,
            out var number
        )
            ? number
            : throw new InvalidInputException(
                $"Invalid experiment ID '{id}': expected an integer. To find the ID, look up the experiment by name."
            );
    }

    /// <summary>Returns the experiment that a request names, deleted or not, if the caller has the route's permission for it.</summary>
    public async Task<Experiment> ExperimentAsync(string? id) =>
        await ExperimentAsync(await ParseIdAsync(id));

    /// <summary>Returns the experiment with a stored ID, as in an artifact's path, if the caller has the route's permission for it.</summary>
    public async Task<Experiment> ExperimentAsync(long id)
    {
        var experiment = await Store.FindExperimentAsync(id, Aborted);
        if (experiment is null || !MayRead(experiment.Project))
            throw new NotFoundException($"No Experiment with id={id} exists.");

        Require(experiment.Project);
        return experiment;
    }

    /// <summary>Returns a run's attributes, deleted or not, if the caller has the route's permission for it.</summary>
    public async Task<TrackedRunInfo> RunAsync(string id)
    {
        var run = await Store.FindRunAsync(id, Aborted);
        if (run is null || !MayRead(run.Project))
            throw new NotFoundException($"Run with id={id} not found.");

        Require(run.Project);
        return run;
    }

    /// <summary>Checks the route's permission for a run that is about to be written. Skips the lookup if no project could deny it.</summary>
    public Task RequireRunAsync(string id) =>
        Caller.Policy(context).CoversCluster(Grant, Permission.Train)
            ? Task.CompletedTask
            : RunAsync(id);

    /// <summary>Returns the experiments that the caller may read, deleted or not.</summary>
    public async Task<IReadOnlyList<Experiment>> ListExperimentsAsync()
    {
        await DefaultIdAsync();
        return await Store.ListExperimentsAsync(ReadableProjects, Aborted);
    }

    /// <summary>Returns those of the experiments that a search names which exist and which the caller may read.</summary>
    public async Task<IReadOnlyList<Experiment>> ReadableAsync(IReadOnlyList<string> ids)
    {
        HashSet<long> wanted = [];
        foreach (var id in ids)
            wanted.Add(await ParseIdAsync(id));

        if (wanted.Count != 1)
            return
            [
                .. (await ListExperimentsAsync()).Where(experiment =>
                    wanted.Contains(experiment.Id)
                ),
            ];
        return
            await Store.FindExperimentAsync(wanted.Single(), Aborted) is { } only
            && MayRead(only.Project)
            ? [only]
            : [];
    }

    /// <summary>Waits briefly until the copies of the cluster's own training runs and searches are up to date.</summary>
    public Task CatchUpAsync() =>
        context.RequestServices.GetService<RunMirror>()?.CatchUpAsync(Aborted)
        ?? Task.CompletedTask;

    public bool MayRead(string project) => Grant.Has(Permission.Read, project);

    /// <summary>Throws a 403 unless the caller has the route's permission in a project.</summary>
    public void Require(string project) => Caller.RequireProject(context, project);

    private async ValueTask<long> DefaultIdAsync() =>
        _defaultId ??=
            Home == ProjectSnapshot.DefaultName
                ? 0
                : (await Store.GetDefaultExperimentAsync(Home, Aborted)).Id;

    private string FindHome()
    {
        // Also fails if this silo's copy of the projects is out of date.
        if (Caller.Policy(context).CoversCluster(Grant, Permission.Train))
            return ProjectSnapshot.DefaultName;

        var role = Grant.Anywhere.HasFlag(Permission.Train)
            ? Permission.Train
            : Permission.Read | Permission.Predict;
        return Grant.ProjectsWith(role).Where(Projects.Exists).ToList() is [var only]
            ? only
            : ProjectSnapshot.DefaultName;
    }
}
