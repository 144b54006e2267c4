using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Validation;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Endpoints for a dataset's expectations and its versions' validation status.</summary>
internal static class ExpectationEndpoints
{
    public static void Map(RouteGroupBuilder datasets)
    {
        datasets
            .MapGet("/{name}/versions/{version}/expectations", DescribeAsync)
            .WithSummary("Infer expectations from a version")
            .WithName("describeDataset")
            .Produces<string>(StatusCodes.Status200OK, DocumentText.AllTypes[0]);
        datasets
            .MapPut("/{name}/expectations", ExpectAsync)
            .Needs(Permission.Operate)
            .Audited("dataset.expect", "dataset", "name")
            .WithSummary("Set the expectations that each import is validated against")
            .WithName("expectOfDataset")
            .Accepts<string>("application/json", DocumentText.Types);
        datasets
            .MapDelete("/{name}/expectations", ForgetAsync)
            .Needs(Permission.Operate)
            .Audited("dataset.expect-nothing", "dataset", "name")
            .WithSummary("Stop validating imports")
            .WithName("forgetExpectationsOfDataset");
        datasets
            .MapPost("/{name}/versions/{version}/verdict", SetVerdictAsync)
            .Needs(OperationAccess.BlockDatasetVersion)
            .Audited("dataset.judge", "dataset", "name")
            .WithSummary(
                "Block a version to remove its rows from the dataset, or unblock it to restore them"
            )
            .WithName("judgeDataset")
            .Accepts<VerdictRequest>("application/json");
    }

    private static async Task<IResult> DescribeAsync(
        string name,
        string version,
        DataValidation validation,
        HttpContext context
    ) =>
        Results.Text(
            await validation.DescribeAsync(
                await DatasetEndpoints.FindAsync(name, version, context),
                context.RequestAborted
            ),
            DocumentText.AllTypes[0],
            Encoding.UTF8
        );

    private static async Task<DatasetSnapshot> ExpectAsync(string name, HttpContext context)
    {
        QueryReading.Name(name, "dataset");
        var dataset = await context
            .Grain<IDatasetGrain>(name)
            .ExpectAsync(
                await DocumentText.ReadAsync(context, "expectations"),
                context.RequestAborted
            );
        return DatasetEndpoints.HideHolders(dataset, context);
    }

    private static async Task<DatasetSnapshot> ForgetAsync(string name, HttpContext context)
    {
        QueryReading.Name(name, "dataset");
        var dataset = await context
            .Grain<IDatasetGrain>(name)
            .ExpectAsync(null, context.RequestAborted);
        return DatasetEndpoints.HideHolders(dataset, context);
    }

    private static async Task<DatasetSnapshot> SetVerdictAsync(
        string name,
        string version,
        [FromServices] VersionBlocking blocking,
        HttpContext context
    ) =>
        await ApplyVerdictAsync(
            name,
            version,
            await RequestBodies.ReadJsonAsync<VerdictRequest>(context),
            blocking,
            context
        );

    /// <summary>Blocks or unblocks a version in the caller's name, for the API and the console.</summary>
    internal static async Task<DatasetSnapshot> ApplyVerdictAsync(
        string name,
        string version,
        VerdictRequest request,
        VersionBlocking blocking,
        HttpContext context
    )
    {
        if (string.IsNullOrWhiteSpace(request.Reason))
            throw RequestException.Invalid(
                "reason: a reason is required, so that the decision can be reviewed later."
            );
        var manifest = await DatasetEndpoints.FindAsync(name, version, context);
        var verdict = new DatasetVerdict
        {
            Version = manifest.Id.Version,
            IsBlocked = request.IsBlocked,
            Reason = request.Reason,
            By = Caller.Name(context),
        };
        AuditTrail.AddDetail(
            context,
            $"{(verdict.IsBlocked ? "block" : "unblock")} version {verdict.Version}: {verdict.Reason}"
        );
        var dataset = await blocking.ApplyAsync(name, [verdict], context.RequestAborted);
        return DatasetEndpoints.HideHolders(dataset, context);
    }
}
