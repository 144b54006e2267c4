using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Projects;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Maintenance;

/// <summary>Reports storage usage, collects garbage, verifies files and compacts the database.</summary>
internal static class StorageEndpoints
{
    private const int DefaultLimit = 20;
    private const int MaxLimit = 10_000;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var storage = routes
            .MapGroup("/api/v1/storage")
            .InArea("Cluster")
            .Needs(Permission.Administer, ModelScope.All)
            .ClusterWide();
        storage
            .MapGet("/", ReadAsync)
            .Needs(OperationAccess.ReadStorage)
            .FiltersByProject()
            .WithSummary("Show storage usage by project, kind and name, and the reclaimable bytes")
            .WithName("getStorageUsage")
            .TakesQuery("project", "Only this project.")
            .TakesQuery(
                "kind",
                $"List only resources of this kind: {string.Join(", ", ProjectFiles.Kinds)}."
            )
            .TakesQuery(
                "limit",
                $"Maximum number of resources per project, largest first: 0 to {MaxLimit}; default {DefaultLimit}.",
                JsonSchemaType.Integer
            );
        storage
            .MapPost("/gc", CollectAsync)
            .Audited("storage.gc", "storage")
            .WithSummary("Delete unreferenced files on every silo now")
            .WithName("collectGarbage")
            .TakesNoBody();
        storage
            .MapPost("/compact", CompactAsync)
            .Audited("storage.compact", "storage")
            .WithSummary("Compact the database; with SQLite, writes wait meanwhile")
            .WithName("compactDatabase")
            .TakesNoBody();
        storage
            .MapPost("/verify", VerifyAsync)
            .Audited("storage.verify", "storage")
            .WithSummary(
                "Check the hashes of one page of stored files, in the store and on every silo"
            )
            .WithName("verifyStorage")
            .TakesQuery("after", "The value of 'next' in the previous page.")
            .TakesQuery(
                "repair",
                "Replace damaged copies with an intact one.",
                JsonSchemaType.Boolean
            )
            .TakesNoBody();
    }

    private static async Task<StorageUsage> ReadAsync(
        StorageUsageReader reader,
        IProjects projects,
        HttpContext context
    )
    {
        var limit = QueryReading.Integer(context.Request, "limit", DefaultLimit, 0, MaxLimit);
        var kind = QueryReading.Text(context.Request, "kind");
        if (kind is not null && !ProjectFiles.Kinds.Contains(kind))
            throw RequestException.Invalid(
                $"kind: expected one of {string.Join(", ", ProjectFiles.Kinds)}, got '{kind}'."
            );

        var only = QueryReading.Text(context.Request, "project");
        if (only is not null)
        {
            Caller.RequireProject(context, only);
            if (!projects.Exists(only))
                throw ProjectChanges.NotFound(only);
        }

        var caller = Caller.Of(context).Grant;
        var trash = await reader.FindTrashAsync(context.RequestAborted);
        List<ProjectStorageUsage> usages = [];
        foreach (
            var project in only is null
                ? projects.Names.Where(name => caller.Has(Permission.Read, name))
                : [only]
        )
            usages.Add(
                await reader.ReadProjectAsync(project, kind, limit, trash, context.RequestAborted)
            );

        var includesCluster =
            only is null && Caller.Policy(context).CoversCluster(caller, Permission.Read);
        return new StorageUsage
        {
            Projects = usages,
            Cluster = includesCluster
                ? await reader.ReadClusterAsync(context.RequestAborted)
                : null,
        };
    }

    private static async Task<GarbageCollectionResult> CollectAsync(
        IStorageMaintenance storage,
        HttpContext context
    )
    {
        var result = await storage.CollectAsync(only: null, context.RequestAborted);
        AuditTrail.AddDetail(context, $"{result.DeletedFiles} files, {result.DeletedBytes} bytes");
        return result;
    }

    private static async Task<CompactionResult> CompactAsync(
        IStorageMaintenance storage,
        HttpContext context
    )
    {
        var result = await storage.CompactAsync(context.RequestAborted);
        AuditTrail.AddDetail(context, $"{result.BytesBefore} -> {result.BytesAfter} bytes");
        return result;
    }

    private static async Task<StorageVerification> VerifyAsync(
        IStorageMaintenance storage,
        HttpContext context
    )
    {
        ArtifactId? after = null;
        if (QueryReading.Text(context.Request, "after") is { } text)
            after = ArtifactId.TryParse(text, null, out var id)
                ? id
                : throw RequestException.Invalid(
                    $"after: expected the value of 'next' in the previous page, got '{text}'."
                );

        var repair = QueryReading.Flag(context.Request, "repair");
        var result = await storage.VerifyAsync(after, repair, context.RequestAborted);
        AuditTrail.AddDetail(
            context,
            $"{result.Files} files, {result.Damaged.Count} damaged, {result.Damaged.Count(file => file.IsRepaired)} repaired"
        );
        return result;
    }
}
