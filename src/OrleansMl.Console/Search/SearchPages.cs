using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Orleans;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Work;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Search;

/// <summary>Starts searches. Results appear on the search's task page.</summary>
internal static class SearchPages
{
    private const string Kind = "search";

    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet("/search", context => Page.WriteAsync<StartSearch>(context))
            .Needs(OperationAccess.SubmitTask)
            .FiltersByProject();
        pages
            .MapPost("/search", StartAsync)
            .Needs(OperationAccess.SubmitTask)
            .ChecksProject()
            .Audited("work.submit", "work");
    }

    private static async Task StartAsync(
        IGrainFactory grains,
        IEnumerable<WorkKind> kinds,
        HttpContext context
    )
    {
        var form = await ConsoleForm.ReadAsync(context);
        var document = JsonSerializer.Serialize(
            new
            {
                dataset = $"{form["dataset"]}".Trim(),
                targets = new[] { $"{form["target"]}" },
                budget = $"{form["budget"]}".Trim(),
            }
        );

        // Submitting the form twice starts only one search.
        var id = await Submissions.AuthorizeAsync(
            context,
            QueryReading.Name($"{Kind}-{CommandIds.Take(form["commandId"])}", "work"),
            WorkKind.Find(kinds, Kind, fromOutside: true).GetUses(document, [])
        );
        await grains
            .GetGrain<IWorkGrain>(id)
            .SubmitAsync(
                new WorkSpec
                {
                    Kind = Kind,
                    Document = document,
                    SubmittedBy = Caller.Name(context),
                    Again = true,
                },
                context.RequestAborted
            );
        AuditTrail.AddDetail(context, $"kind {Kind}, from the console", $"work/{id}");
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/work/{id}");
    }
}
