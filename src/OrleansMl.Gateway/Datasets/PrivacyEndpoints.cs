using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Makes datasets private, and shows their budgets.</summary>
internal static class PrivacyEndpoints
{
    public static void Map(RouteGroupBuilder datasets)
    {
        datasets
            .MapGet("/{name}/privacy", GetAsync)
            .WithSummary("Show a private dataset's budget, ledger and public declarations")
            .WithName("getDatasetPrivacy");
        datasets
            .MapPut("/{name}/privacy", SetAsync)
            .Needs(Permission.Administer)
            .Audited("dataset.privacy", "dataset", "name")
            .WithSummary("Make a dataset private, or change its budget and declarations")
            .WithName("setDatasetPrivacy")
            .Accepts<PrivacyPolicy>("application/json");
        datasets
            .MapDelete("/{name}/privacy", LiftAsync)
            .Needs(Permission.Administer)
            .Audited("dataset.privacy.lift", "dataset", "name")
            .WithSummary("Make a private dataset's rows readable again; its ledger is kept")
            .WithName("liftDatasetPrivacy");
    }

    private static async Task<DatasetPrivacy> GetAsync(
        string name,
        IProjects projects,
        HttpContext context
    )
    {
        QueryReading.Name(name, "dataset");
        var dataset = await context.Grain<IDatasetGrain>(name).GetAsync(context.RequestAborted);
        return dataset?.Privacy is { } privacy
            ? projects.HideRuns(privacy, Caller.Of(context).Grant)
            : throw new NotFoundException(
                $"Dataset '{name}' has no privacy budget. Set one with 'oml dataset privacy {name} --epsilon NUMBER'."
            );
    }

    private static async Task<DatasetPrivacy> SetAsync(
        string name,
        IProjects projects,
        HttpContext context
    )
    {
        QueryReading.Name(name, "dataset");
        var policy = await RequestBodies.ReadJsonAsync<PrivacyPolicy>(context);
        AuditTrail.AddDetail(context, $"epsilon {policy.Epsilon}, delta {policy.Delta}");
        return await ChangeAsync(name, policy, projects, context);
    }

    private static Task<DatasetPrivacy> LiftAsync(
        string name,
        IProjects projects,
        HttpContext context
    ) => ChangeAsync(QueryReading.Name(name, "dataset"), null, projects, context);

    private static async Task<DatasetPrivacy> ChangeAsync(
        string name,
        PrivacyPolicy? policy,
        IProjects projects,
        HttpContext context
    )
    {
        var privacy = await context
            .Grain<IDatasetGrain>(name)
            .SetPrivacyAsync(policy, context.RequestAborted);
        return projects.HideRuns(privacy, Caller.Of(context).Grant);
    }
}
