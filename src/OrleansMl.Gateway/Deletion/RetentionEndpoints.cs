using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Projects;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Gateway.Deletion;

/// <summary>Sets and applies retention policies, and pins resources.</summary>
internal static class RetentionEndpoints
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/retention", (Delegate)ListAsync)
            .Needs(Permission.Read, ModelScope.Checked)
            .FiltersByProject()
            .WithSummary("List the retention policies and pins")
            .WithName("listRetention");
        api.MapPut("/retention/{kind}/{name}", SetAsync)
            .Audited("retention.set", "resource", "name")
            .WithSummary("Set the retention policy of a project, model, dataset or flow")
            .WithName("setRetention")
            .Accepts<RetentionPolicy>("application/json");
        api.MapDelete("/retention/{kind}/{name}", RemoveAsync)
            .Audited("retention.remove", "resource", "name")
            .WithSummary("Remove a retention policy")
            .WithName("removeRetention");
        api.MapPost("/retention/apply", (Delegate)ApplyAsync)
            .Needs(OperationAccess.ApplyRetention)
            .FiltersByProject()
            .Audited("retention.apply", "retention")
            .WithSummary(
                "Apply the retention policies now, in the projects that the caller operates"
            )
            .WithName("applyRetention")
            .TakesQuery("dryRun", DeletionEndpoints.DryRunHelp, JsonSchemaType.Boolean)
            .TakesQuery("confirm", DeletionEndpoints.ConfirmHelp, JsonSchemaType.String)
            .TakesNoBody();
        api.MapPut("/pins/{kind}/{name}", PinAsync)
            .Audited("resource.pin", "resource", "name")
            .WithSummary(
                "Protect a resource from retention policies and from deletion without force"
            )
            .WithName("pinResource")
            .TakesNoBody();
        api.MapDelete("/pins/{kind}/{name}", UnpinAsync)
            .Audited("resource.unpin", "resource", "name")
            .WithSummary("Remove a pin")
            .WithName("unpinResource");
    }

    public static async Task<IReadOnlyList<RetentionSetting>> ListAsync(HttpContext context) =>
        [
            .. (await Settings(context).ListAsync(context.RequestAborted)).Where(setting =>
                DeletionAccess.May(context, Permission.Read, setting.Resource)
            ),
        ];

    private static async Task<RetentionSetting> SetAsync(
        string kind,
        string name,
        IProjects projects,
        HttpContext context
    )
    {
        var scope = await DeletionAccess.RequireScopeAsync(context, kind, name);
        DeletionEndpoints.RequireOnly(context);
        var policy = await RequestBodies.ReadJsonAsync<RetentionPolicy>(context);
        if (kind == DeletionKinds.Project && !projects.Exists(name))
            throw ProjectChanges.NotFound(name);

        AuditTrail.AddDetail(context, JsonSerializer.Serialize(policy, ContractsJson.Options));
        return await Settings(context)
            .SetPolicyAsync(scope, policy, Caller.Name(context), context.RequestAborted);
    }

    private static async Task<NoContent> RemoveAsync(string kind, string name, HttpContext context)
    {
        await Settings(context)
            .RemovePolicyAsync(
                await DeletionAccess.RequireScopeAsync(context, kind, name),
                context.RequestAborted
            );
        return TypedResults.NoContent();
    }

    private static async Task<DeletionResult> ApplyAsync(IProjects projects, HttpContext context)
    {
        DeletionEndpoints.RequireOnly(context, "dryRun", "confirm");
        var operated = projects.Names.Where(project =>
            Caller.Of(context).Grant.Has(Permission.Operate, project)
        );
        var result = await DeletionEndpoints
            .Service(context)
            .ApplyRetentionAsync(
                [.. operated],
                QueryReading.Flag(context.Request, "dryRun"),
                DeletionEndpoints.ConfirmationOf(context),
                context.RequestAborted
            );
        AuditTrail.AddDetail(context, result.IsDryRun ? "dry run" : $"deleted: {result.Count}");
        return result;
    }

    private static async Task<NoContent> PinAsync(string kind, string name, HttpContext context)
    {
        await DeletionEndpoints
            .Service(context)
            .PinAsync(
                await DeletionAccess.RequireScopeAsync(context, kind, name),
                Caller.Name(context),
                context.RequestAborted
            );
        return TypedResults.NoContent();
    }

    private static async Task<NoContent> UnpinAsync(string kind, string name, HttpContext context)
    {
        await Settings(context)
            .UnpinAsync(
                await DeletionAccess.RequireScopeAsync(context, kind, name),
                context.RequestAborted
            );
        return TypedResults.NoContent();
    }

    private static RetentionSettings Settings(HttpContext context) =>
        context.RequestServices.GetRequiredService<RetentionSettings>();
}
