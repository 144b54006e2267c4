using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Projects;
using OrleansMl.Core.Tracking;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Projects;

/// <summary>Creates, lists, shows and deletes projects, sets their quotas, and shares their resources.</summary>
internal static class ProjectEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var projects = routes
            .MapGroup("/api/v1/projects")
            .InArea("Projects")
            .Needs(Permission.Administer, ModelScope.All)
            .ClusterWide();
        projects
            .MapGet("/", (Delegate)ListAsync)
            .Needs(OperationAccess.ReadProjects)
            .FiltersByProject()
            .WithSummary("List the projects that the caller may read");
        projects
            .MapPost("/", CreateAsync)
            .Audited("project.create", "project")
            .WithSummary(
                "Create a project, which owns all resources whose names begin with the project's name and a dot"
            )
            .Accepts<ProjectRequest>("application/json")
            .Produces<ProjectChangeResult>(StatusCodes.Status201Created);
        projects
            .MapGet("/{project}", GetAsync)
            .Needs(OperationAccess.ReadProjects)
            .ChecksProject()
            .WithSummary("Show a project's quotas, usage and shares");
        projects
            .MapPut("/{project}/quotas", SetQuotasAsync)
            .Audited("project.quotas.set", "project", "project")
            .WithSummary("Replace a project's quotas; an omitted quota is unlimited")
            .TakesCommandId()
            .Accepts<ProjectQuotas>("application/json");
        projects
            .MapDelete("/{project}", DeleteAsync)
            .Audited("project.delete", "project", "project")
            .WithSummary("Delete a project that has no resources, no keys and an empty trash")
            .TakesCommandId();

        var shares = routes
            .MapGroup("/api/v1/shares/{kind}/{name}/{project}")
            .InArea("Projects")
            .Needs(Permission.Administer, ModelScope.All)
            .ChecksProject();
        shares
            .MapPut("", ShareAsync)
            .Audited("project.share", "share", "name")
            .WithSummary(
                "Let another project read a dataset, feature-view, labeling, model or topic"
            )
            .TakesCommandId()
            .TakesNoBody();
        shares
            .MapDelete("", UnshareAsync)
            .Audited("project.unshare", "share", "name")
            .WithSummary("Revoke another project's access to a resource")
            .TakesCommandId();
    }

    public static async Task<IReadOnlyList<ProjectSnapshot>> ListAsync(HttpContext context)
    {
        var caller = Caller.Of(context).Grant;
        var table = await ReadAsync(context);
        return
        [
            .. table
                .Names.Where(project => caller.Has(Permission.Read, project))
                .Select(project => table.Find(project)!),
        ];
    }

    private static async Task<IResult> CreateAsync(ProjectContents contents, HttpContext context)
    {
        var request = await RequestBodies.ReadJsonAsync<ProjectRequest>(context);
        var name = request.Name;
        ProjectChanges.CheckName(name);
        if (!(await ReadAsync(context)).Exists(name))
        {
            // Finishes the deletion of an earlier project of this name, if a crash interrupted it.
            await context
                .RequestServices.GetRequiredService<ITrackingRetention>()
                .PurgeProjectAsync(name, context.RequestAborted);
            await RequireUnusedNameAsync(name, contents, context.RequestAborted);
        }

        var change = Change(ProjectChangeKind.Create, name, context, request.CommandId);
        var result = await ApplyAsync(
            change with
            {
                Description = request.Description,
                Quotas = request.Quotas,
            },
            context
        );
        AuditTrail.AddDetail(context, QuotasOf(result), $"project/{name}");
        context.Response.Headers.Location = $"/api/v1/projects/{name}";
        return JsonResults.Of(result, StatusCodes.Status201Created);
    }

    private static async Task RequireUnusedNameAsync(
        string name,
        ProjectContents contents,
        CancellationToken cancellationToken
    )
    {
        if (await contents.FindPrefixedAsync(name, cancellationToken) is { } resource)
            throw new ConflictException(
                $"Project '{name}' cannot be created: {resource} already has the prefix '{name}.'. A project owns everything with its prefix, so the resource would move out of the default project. Choose another project name."
            );

        foreach (var kind in new[] { ResourceKind.Flow, ResourceKind.Task })
        {
            if (await contents.ExistsAsync(kind, name, cancellationToken))
                throw new ConflictException(
                    $"Project '{name}' cannot be created: a {kind.Noun()} named '{name}' already exists in the default project. A project cannot have the same name as a flow or task. Choose another project name."
                );
        }
    }

    public static async Task<ProjectDetails> GetAsync(string project, HttpContext context)
    {
        Caller.RequireProject(context, project);
        var table = await ReadAsync(context);
        var found = table.Find(project) ?? throw ProjectChanges.NotFound(project);

        var services = context.RequestServices;
        return new ProjectDetails
        {
            Project = found,
            Received = table.SharedWith(project),
            Usage = new ProjectUsage
            {
                Compute = await services
                    .GetRequiredService<IComputeUsage>()
                    .GetAsync(project, context.RequestAborted),
                StoredBytes = await services
                    .GetRequiredService<IStorageUsage>()
                    .GetStoredBytesAsync(project, context.RequestAborted),
            },
        };
    }

    private static async Task<ProjectChangeResult> SetQuotasAsync(
        string project,
        HttpContext context
    )
    {
        var change = Change(ProjectChangeKind.SetQuotas, project, context) with
        {
            Quotas = await RequestBodies.ReadJsonAsync<ProjectQuotas>(context),
        };
        var result = await ApplyAsync(change, context);
        AuditTrail.AddDetail(context, QuotasOf(result));
        return result;
    }

    private static async Task<ProjectChangeResult> DeleteAsync(
        string project,
        ProjectContents contents,
        HttpContext context
    )
    {
        ProjectChanges.CheckName(project);
        var change = Change(ProjectChangeKind.Delete, project, context);
        DeletionEndpoints.RejectOptions(context, new(DeletionKinds.Project, project));
        await DeletionEndpoints
            .Service(context)
            .ClearProjectAsync(project, Caller.Name(context), context.RequestAborted);

        if (
            (await ReadAsync(context)).Exists(project)
            && await contents.FindPrefixedAsync(project, context.RequestAborted) is { } resource
        )
            throw new ConflictException(
                $"Project '{project}' cannot be deleted because it is not empty: it owns {resource}."
            );

        var result = await ApplyAsync(change, context);

        // A later project of the same name must not find this one's deleted runs.
        await context
            .RequestServices.GetRequiredService<ITrackingRetention>()
            .PurgeProjectAsync(project, CancellationToken.None);
        return result;
    }

    private static async Task<ProjectChangeResult> ShareAsync(
        string kind,
        string name,
        string project,
        ProjectContents contents,
        HttpContext context
    )
    {
        var share = ReadShare(kind, name, project, context);
        if (!await contents.ExistsAsync(share.Kind, name, context.RequestAborted))
            throw new NotFoundException($"The {share.Kind.Noun()} '{name}' was not found.");
        return await ApplyAsync(ProjectChangeKind.Share, share, context);
    }

    private static Task<ProjectChangeResult> UnshareAsync(
        string kind,
        string name,
        string project,
        HttpContext context
    ) => ApplyAsync(ProjectChangeKind.Unshare, ReadShare(kind, name, project, context), context);

    private static ProjectShare ReadShare(
        string kind,
        string name,
        string project,
        HttpContext context
    )
    {
        if (!ResourceKinds.Shareable.TryGetValue(kind, out var parsed))
            throw RequestException.Invalid(
                $"kind: expected one of {string.Join(", ", ResourceKinds.Shareable.Keys)}, got '{kind}'."
            );

        Caller.Require(context, parsed, QueryReading.Name(name, parsed.Noun()));
        return new ProjectShare
        {
            Kind = parsed,
            Name = name,
            With = project,
        };
    }

    private static async Task<ProjectChangeResult> ApplyAsync(
        ProjectChangeKind kind,
        ProjectShare share,
        HttpContext context
    )
    {
        var owner = (await ReadAsync(context)).OwnerOf(share.Name);
        Caller.RequireProject(context, owner);

        AuditTrail.AddDetail(context, $"{share.Kind.Noun()} {share.Name}, project {share.With}");
        return await ApplyAsync(Change(kind, owner, context) with { Share = share }, context);
    }

    private static Task<ProjectChangeResult> ApplyAsync(
        ProjectChange change,
        HttpContext context
    ) => KeyEndpoints.Ring(context).ChangeProjectAsync(change, context.RequestAborted);

    private static ProjectChange Change(
        ProjectChangeKind kind,
        string project,
        HttpContext context,
        string? commandId = null
    ) =>
        new()
        {
            CommandId = CommandIds.Take(
                commandId ?? QueryReading.Text(context.Request, "commandId")
            ),
            Kind = kind,
            Project = project,
            By = Caller.Name(context),
        };

    // Reads the grain rather than this silo's copy, so that a caller sees its own change through any gateway.
    private static async Task<ProjectTable> ReadAsync(HttpContext context) =>
        new((await KeyEndpoints.Ring(context).GetAsync(context.RequestAborted)).Projects ?? []);

    private static string QuotasOf(ProjectChangeResult result) =>
        $"quotas {JsonSerializer.Serialize(result.Project?.Quotas, ContractsJson.Options)}";
}
