using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.ActionForms;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Erasure;

/// <summary>The pages of erasures. The values to erase appear only in the form that they were typed into, never in a URL.</summary>
internal static class ErasurePages
{
    private const string ReloadSeconds = "2";

    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet("/erasures", context => ListAsync(context))
            .Needs(OperationAccess.Erase)
            .FiltersByProject();
        pages
            .MapGet("/erasures/{id}", ShowAsync)
            .Needs(OperationAccess.Erase)
            .On(ResourceKind.Task, "id");
        pages.MapAction("/erase", OperationAccess.Erase, ErasureForms.Erase);
        pages.MapAction("/erasures/{id}/apply", OperationAccess.Erase, ErasureForms.ApplyAsync);
    }

    public static Task<List<ErasureRecord>> ReadRecordsAsync(HttpContext context) =>
        ApiCalls.SendAsync<List<ErasureRecord>>(context, new("GET", "erasures"));

    public static Task<ErasureReceipt> ReadReceiptAsync(HttpContext context, string id) =>
        ApiCalls.SendAsync<ErasureReceipt>(context, new("GET", "erasures/{id}", id));

    /// <summary>Returns a receipt, and its task unless that has succeeded.</summary>
    public static async Task<(ErasureReceipt Receipt, WorkSnapshot? Task)> ReadAsync(
        HttpContext context,
        string id
    )
    {
        // The task is read first, so that one that ends in between is not shown as ended without a receipt.
        var task = await context
            .Grain<IWorkGrain>(QueryReading.Name(id, "erasure"))
            .GetAsync(context.RequestAborted);
        var receipt = await ReadReceiptAsync(context, id);
        return (receipt, receipt.FinishedAt is null ? task : null);
    }

    private static async Task ListAsync(HttpContext context)
    {
        var records = await ReadRecordsAsync(context);
        records.Reverse();
        await Page.WriteAsync<ErasureList>(
            context,
            new() { [nameof(ErasureList.Records)] = records }
        );
    }

    private static async Task ShowAsync(string id, HttpContext context)
    {
        var (receipt, task) = await ReadAsync(context, id);
        if (task is { EndedAt: null })
            context.Response.Headers["Refresh"] = ReloadSeconds;

        await Page.WriteAsync<ErasureView>(
            context,
            new() { [nameof(ErasureView.Receipt)] = receipt, [nameof(ErasureView.Work)] = task }
        );
    }
}
